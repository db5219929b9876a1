# Installed on every host of the play. Empty: they are installed already.
wardom_packages: []
# Options of `wardomctl setup`, one word each.
wardom_setup_options: []
