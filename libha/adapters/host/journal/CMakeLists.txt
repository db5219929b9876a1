wardom_layer(journal SOURCES journal_file.cpp DEPENDS core json proc)
