"""The database numbers are those of Superset's Docker Compose setup: the queue in 0, the rest in 1."""

import os

from flask_caching.backends.rediscache import RedisCache

HOST = "127.0.0.1"
PORT = int(os.environ["REDIS_PORT"])

SECRET_KEY = "a key that protects nothing but this test"
# The metadata and the analyzed data are in SQLite files, and the test uses the API without a browser.
SQLALCHEMY_DATABASE_URI = f"sqlite:///{os.environ['SUPERSET_HOME']}/superset.db?check_same_thread=false"
PREVENT_UNSAFE_DB_CONNECTIONS = False
WTF_CSRF_ENABLED = False

CACHE_CONFIG = DATA_CACHE_CONFIG = {
    "CACHE_TYPE": "RedisCache",
    "CACHE_REDIS_URL": f"redis://{HOST}:{PORT}/1",
    "CACHE_KEY_PREFIX": "superset_",
    "CACHE_DEFAULT_TIMEOUT": 3600,
}
RESULTS_BACKEND = RedisCache(host=HOST, port=PORT, db=1, key_prefix="superset_results")
CELERY_CONFIG = {
    "broker_url": f"redis://{HOST}:{PORT}/0",
    "result_backend": f"redis://{HOST}:{PORT}/1",
    "imports": ["superset.sql_lab"],
}
