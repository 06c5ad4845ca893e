"""Every test runs on each PostgreSQL that is installed."""

from contextlib import closing

import pytest

pytest.register_assert_rewrite("shop")

from needs import postgres_folders  # noqa: E402
from postgres import Postgres  # noqa: E402
from service import Service  # noqa: E402
from shop import Host, Shop  # noqa: E402


@pytest.fixture(scope="session", params=postgres_folders(), ids=lambda folder: folder.parent.name)
def programs(request):
    return request.param


@pytest.fixture(scope="session")
def postgres(programs):
    with closing(Postgres(programs)) as started:
        yield started


@pytest.fixture(scope="session")
def shared_service():
    with closing(Service()) as started:
        yield started


@pytest.fixture
def service(shared_service):
    shared_service.reset()
    return shared_service


@pytest.fixture(scope="session")
def server(tmp_path_factory, shared_service):
    with closing(Host(tmp_path_factory.mktemp("shared"))) as host:
        yield host.standalone("--embedding-url", shared_service.url)


@pytest.fixture
def shop(postgres, server, tmp_path):
    with closing(Shop(postgres, server, tmp_path)) as made:
        yield made


@pytest.fixture
def host(tmp_path):
    with closing(Host(tmp_path)) as made:
        yield made


@pytest.fixture
def private_shop(programs, server, tmp_path):
    """On a PostgreSQL that the test may reconfigure and stop."""
    with closing(Postgres(programs)) as own, closing(Shop(own, server, tmp_path)) as made:
        yield made
