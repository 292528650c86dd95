from flask import Flask, request
from flask_limiter import Limiter

from driver import REDIS_URL, serve

app = Flask(__name__)
app.config["PROPAGATE_EXCEPTIONS"] = True
limiter = Limiter(lambda: request.args["user"], app=app, storage_uri=REDIS_URL, strategy="moving-window")


@app.get("/")
@limiter.limit("20 per hour")
def page() -> str:
    return "welcome"


def visit(number: int) -> str:
    user = number // 30
    admitted = {200: 1, 429: 0}[app.test_client().get(f"/?user={user}").status_code]
    return f"{user} {admitted}"


if __name__ == "__main__":
    serve(visit)
