wardom_layer(api DEPENDS core json)
