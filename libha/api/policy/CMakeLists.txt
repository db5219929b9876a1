wardom_layer(policy SOURCES guest_settings.cpp setting_table.cpp syntax.cpp
             DEPENDS api config core json text wire)
