wardom_layer(health_protocol DEPENDS core json)
