"""Creates Superset's metadata and the user `admin`. Its three commands for this would each load Superset."""

from flask_migrate import upgrade
from superset.app import create_app
from superset.extensions import appbuilder

with create_app().app_context():
    upgrade()
    appbuilder.add_permissions(update_perms=True)
    security = appbuilder.sm
    security.sync_role_definitions()
    security.add_user("admin", "Ada", "Admin", "admin@example.org", security.find_role("Admin"), "admin")
