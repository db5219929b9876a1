wardom_layer(health_linux DEPENDS core port)
