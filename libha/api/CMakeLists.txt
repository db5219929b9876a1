# What wardomd answers: the commands of its sockets, their JSON views, and the metrics.
wardom_layer(api
  SOURCES commands.cpp foresight.cpp guest_rules.cpp metrics.cpp metrics_server.cpp
          link_paces.cpp migration_audit.cpp migration_plan.cpp migration_check.cpp
          migration_targets.cpp migration_terms.cpp
          image_check.cpp migration_settings.cpp pacemaker_desk.cpp report_desk.cpp views.cpp
          timeline.cpp what_if.cpp why.cpp admission.cpp redaction.cpp roles.cpp
          audit_arguments.cpp audit_changes.cpp audit_desk.cpp audit_entries.cpp audit_recorder.cpp
          audit_naming.cpp audit_replication.cpp problem_kinds.cpp
          balance_applier.cpp balance_desk.cpp balance_views.cpp
          domain_view.cpp live_views.cpp definition_exchange.cpp owner_search.cpp site_watch.cpp
          beat_loss.cpp health_intake.cpp health_views.cpp
          service_client.cpp history_requests.cpp
          migration_tls.cpp tls_views.cpp
          flap_watch.cpp host_problems.cpp host_reports.cpp link_problems.cpp overview.cpp
          problems.cpp wording.cpp
          core_requests.cpp guest_requests.cpp hook_requests.cpp host_requests.cpp key_requests.cpp
          pacemaker_requests.cpp protection_requests.cpp quorum_requests.cpp request_parts.cpp
          guest_names.cpp guest_router.cpp loop_link.cpp relay.cpp
          migration_desk.cpp migration_finder.cpp migration_request.cpp migration_tracker.cpp
          migration_verifier.cpp
  DEPENDS config control corosync_conf disk_copy guestxml health_protocol health_query history host_files input json libvirt needs nodes preflight probe report resource_migration runtime text tls
          audit control_client proc site
  LIBRARIES Threads::Threads)
