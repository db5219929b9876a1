#!/usr/bin/python3
"""Debian's own Keystone, Placement and Nova on loopback, with SQLite.

    nova_site.py PORT_FILE READY_FILE PASSWORD HOST…

Nova's API, conductor, scheduler and one nova-compute for each HOST share a process. The computes
have Nova's fake driver, and its own test fixtures stand in for Glance and Neutron. Keystone knows
the user `wardom`, who is an administrator of the project `service`, and has Nova in its catalog.
Keystone's port goes into PORT_FILE at once. When all of it answers, READY_FILE gets a line of JSON
with Nova's URL, a flavor and an image.
"""
import ctypes
import json
import logging
import os
import signal
import socket
import sys
import tempfile
import time
from wsgiref import simple_server

PR_SET_PDEATHSIG = 1
USER, PROJECT = "wardom", "service"

port_file, ready_file, password, hosts = sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4:]
folder = tempfile.mkdtemp(dir=os.path.dirname(port_file))
sys.argv[1:] = []


class Quiet(simple_server.WSGIRequestHandler):
    def log_message(self, *_):
        pass


def listen():
    server = simple_server.make_server("127.0.0.1", 0, None, handler_class=Quiet)
    server.socket.listen(64)
    return server


def write(name, text):
    with open(f"{folder}/{name}", "w", encoding="utf-8") as file:
        file.write(text)
    return f"{folder}/{name}"


def serve_in_child(server, make_application):
    """Requests wait in the socket's backlog until the application is made."""
    if os.fork() == 0:
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
        server.set_app(make_application())
        server.serve_forever()
    server.socket.close()


def keystone_application():
    configuration = write("keystone.conf", f"""
[DEFAULT]
use_stderr = true
[database]
connection = sqlite:///{folder}/keystone.sqlite
[fernet_tokens]
key_repository = {folder}/fernet
[fernet_receipts]
key_repository = {folder}/fernet
[credential]
key_repository = {folder}/fernet
[identity]
password_hash_rounds = 4
""")
    from cryptography import fernet
    os.mkdir(f"{folder}/fernet", 0o700)
    for key in "01":
        write(f"fernet/{key}", fernet.Fernet.generate_key().decode())
    os.environ["OS_KEYSTONE_CONFIG_FILES"] = configuration
    from keystone.server import wsgi
    application = wsgi.initialize_public_application()
    from keystone.cmd import bootstrap
    from keystone.common import provider_api, sql
    with sql.session_for_write() as session:
        sql.ModelBase.metadata.create_all(session.get_bind())
    apis = provider_api.ProviderAPIs
    apis.resource_api.driver.create_project("<<keystone.domain.root>>", {
        "id": "<<keystone.domain.root>>", "name": "<<keystone.domain.root>>", "enabled": False,
        "domain_id": "<<keystone.domain.root>>", "is_domain": True, "parent_id": None})
    bootstrap.backends.load_backends = lambda: None  # the application has loaded them
    first = bootstrap.Bootstrapper()
    first.admin_username, first.admin_password, first.project_name = USER, password, PROJECT
    first.admin_role_name, first.region_id, first.service_name = "admin", "RegionOne", "keystone"
    first.public_url = first.internal_url = KEYSTONE
    first.immutable_roles = False
    first.bootstrap()
    apis.catalog_api.create_service("nova", {"id": "nova", "type": "compute", "enabled": True})
    apis.catalog_api.create_endpoint("nova", {
        "id": "nova", "service_id": "nova", "interface": "public", "region_id": "RegionOne",
        "url": NOVA, "enabled": True})
    return application


def placement_application():
    from oslo_config import cfg
    from placement import conf, db_api, deploy
    from placement.db.sqlalchemy import migration
    options = cfg.ConfigOpts()
    conf.register_opts(options)
    options([], default_config_files=[write("placement.conf", f"""
[api]
auth_strategy = noauth2
[placement_database]
connection = sqlite:///{folder}/placement.sqlite
sqlite_synchronous = false
""")])
    db_api.configure(options)
    migration.create_schema()
    return deploy.loadapp(options)


def nova_configuration():
    return write("nova.conf", f"""
[DEFAULT]
compute_driver = fake.MediumFakeDriver
transport_url = fake://
osapi_compute_listen = 127.0.0.1
osapi_compute_listen_port = {NOVA_PORT}
osapi_compute_workers = 1
service_down_time = 3600
rpc_response_timeout = 600
state_path = {folder}
use_stderr = true
[api]
auth_strategy = keystone
max_limit = 2
[api_database]
connection = sqlite:///{folder}/nova_api.sqlite
sqlite_synchronous = false
[database]
connection = sqlite:///{folder}/nova.sqlite
sqlite_synchronous = false
[keystone_authtoken]
auth_type = password
auth_url = {KEYSTONE}
www_authenticate_uri = {KEYSTONE}
username = {USER}
password = {password}
project_name = {PROJECT}
user_domain_name = Default
project_domain_name = Default
[placement]
auth_type = admin_token
token = admin
endpoint = {PLACEMENT}
[notifications]
notification_format = unversioned
[oslo_messaging_notifications]
driver = noop
[oslo_concurrency]
lock_path = {folder}
[wsgi]
api_paste_config = /etc/nova/api-paste.ini
""")


class Stubs:
    """What Nova's fixtures want of a test case."""

    def stub_out(self, name, replacement):
        import fixtures
        fixtures.MonkeyPatch(name, replacement).setUp()

    def flags(self, group=None, **values):
        from nova import conf
        for name, value in values.items():
            conf.CONF.set_override(name, value, group)

    def useFixture(self, fixture):  # noqa: N802
        fixture.setUp()
        return fixture


def create_nova_databases(admin):
    from nova import objects
    from nova.db.api import api as api_db, models as api_models
    from nova.db.main import api as main_db, models
    from oslo_utils import uuidutils
    from sqlalchemy import create_engine
    cell0 = f"sqlite:///{folder}/nova_cell0.sqlite"
    api_models.BASE.metadata.create_all(api_db.get_engine())
    for engine in (main_db.get_engine(), create_engine(cell0)):
        models.BASE.metadata.create_all(engine)
    objects.CellMapping(admin, uuid=objects.CellMapping.CELL0_UUID, name="cell0",
                        transport_url="none:///", database_connection=cell0).create()
    objects.CellMapping(admin, uuid=uuidutils.generate_uuid(), name="cell1",
                        transport_url="fake://",
                        database_connection=f"sqlite:///{folder}/nova.sqlite").create()
    objects.Flavor(admin, name="tiny", flavorid="tiny", memory_mb=64, vcpus=1, root_gb=1).create()


def run_nova():
    import nova.monkey_patch  # noqa: F401  (first: it makes the threads cooperate)
    from nova import config, context, objects, service
    from nova.objects import host_mapping
    config.parse_args(["nova"], default_config_files=[nova_configuration()])
    objects.register_all()
    from nova.tests import fixtures
    admin = context.get_admin_context()
    create_nova_databases(admin)
    glance = fixtures.GlanceFixture(Stubs())
    glance.setUp()
    fixtures.NeutronFixture(Stubs()).setUp()
    service.Service.create(host="controller", binary="nova-conductor", topic="conductor").start()
    for host in hosts:
        service.Service.create(host=host, binary="nova-compute", topic="compute").start()
    host_mapping.discover_hosts(admin)
    service.Service.create(host="controller", binary="nova-scheduler", topic="scheduler").start()
    service.WSGIService("osapi_compute").start()
    with open(ready_file, "w", encoding="utf-8") as file:
        print(json.dumps({"url": NOVA, "flavor": "tiny", "image": glance.image1["id"]}), file=file)
    while True:
        time.sleep(3600)


if not os.environ.get("NOVA_SITE_VERBOSE"):
    logging.disable(logging.ERROR)  # deprecations, and the refusals that tests ask for
    logging.captureWarnings(True)
keystone_server, placement_server = listen(), listen()
with socket.create_server(("127.0.0.1", 0)) as probe:
    NOVA_PORT = probe.getsockname()[1]
KEYSTONE = f"http://127.0.0.1:{keystone_server.server_port}/v3"
PLACEMENT = f"http://127.0.0.1:{placement_server.server_port}"
NOVA = f"http://127.0.0.1:{NOVA_PORT}/v2.1"
os.rename(write("port", str(keystone_server.server_port)), port_file)
serve_in_child(keystone_server, keystone_application)
serve_in_child(placement_server, placement_application)
run_nova()
