<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Wardom</short>
  <description>Heartbeats between Wardom's hosts, on the management and the storage network. Corosync and libvirt have services of their own.</description>
  <port protocol="udp" port="5415"/>
</service>
