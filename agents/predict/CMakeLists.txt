find_package(CLI11 REQUIRED)

add_executable(wardom-predict main.cpp)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/wardom-predict)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/predict SYMBOLIC)
target_include_directories(wardom-predict PRIVATE ${root})
target_compile_definitions(wardom-predict PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardom-predict PRIVATE wardom_core wardom_json wardom_text CLI11::CLI11)

# Reading drives, training and evaluation; tests link it too. Nothing of libxgboost is needed
# here: booster.cpp loads it.
pkg_check_modules(LZMA REQUIRED IMPORTED_TARGET liblzma)
add_library(wardom_disk_learning STATIC booster.cpp drive_history.cpp drive_table.cpp evaluation.cpp
            evaluation_text.cpp retraining.cpp site_drives.cpp table_input.cpp training.cpp)
target_include_directories(wardom_disk_learning PUBLIC ${root})
target_link_libraries(wardom_disk_learning
                      PUBLIC wardom_health_model wardom_health_store wardom_json wardom_text
                      PRIVATE PkgConfig::LZMA ${CMAKE_DL_LIBS})
target_sources(wardom-predict PRIVATE command_inputs.cpp evaluate_command.cpp score_command.cpp
               train_command.cpp)
target_link_libraries(wardom-predict PRIVATE wardom_config wardom_disk_learning wardom_proc)

target_sources(wardom-predict PRIVATE read_command.cpp)
target_link_libraries(wardom-predict PRIVATE wardom_health_bmc wardom_health_linux)
