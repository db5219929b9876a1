wardom_layer(health_store DEPENDS core health_protocol json)
