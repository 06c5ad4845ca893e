"""A pytest plugin that deselects the released tests that reach no server.

They run frozen code against frozen mocks, so no change of today's program can fail them.
"""

from __future__ import annotations

import pytest

# Any test of the package vecraft can start a server without a fixture, so these are listed.
WITHOUT_SERVER = {
    "test_a_former_folder_can_name_a_new_one",
    "test_a_missing_program_and_a_file_are_named",
    "test_a_read_only_file_system_stops_a_folder_but_not_the_program",
    "test_a_row_of_a_matrix_is_sent_as_any_record_is",
    "test_a_server_that_does_not_start_says_why",
    "test_a_server_that_takes_no_packed_vectors_gets_numbers",
    "test_an_address_takes_no_models",
    "test_the_passages_of_the_example_lose_nothing_and_know_their_lines",
    "test_what_is_ignored_agrees_with_git",
}


def _reaches_server(test: pytest.Function) -> bool:
    if test.config.rootpath.match("clients/python"):
        return "endpoint" in test.fixturenames
    return test.originalname not in WITHOUT_SERVER and test.path.name != "test_readers.py"


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    config.hook.pytest_deselected(items=[item for item in items if not _reaches_server(item)])
    items[:] = filter(_reaches_server, items)
