wardom_layer(health_bmc DEPENDS core config port)
