"""S3, an embedding service and an issuer with a private authority, behind a proxy."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from company import EXPIRES, HOST, OTHER_HOST, PROXY_USER, REGION, Company
from machine import needs
from program import Environment, Program, until

NO_KEYS: Environment = {"AWS_ACCESS_KEY_ID": None, "AWS_SECRET_ACCESS_KEY": None}


@pytest.fixture
def company(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    needs("openssl", "openssl", "version")
    with contextlib.closing(Company(tmp_path_factory.mktemp("company"))) as made:
        yield made


@pytest.fixture
def inside(company: Company, tmp_path: Path) -> Environment:
    """A machine of the company that knows no authority, and no name but those of the services."""
    inherited = [n for n in os.environ if n.startswith("AWS_") or n.lower().endswith("_proxy")]
    options = os.environ.get("VECRAFT_JAVA_OPTS", "")
    return {
        **dict.fromkeys([*inherited, "SSL_CERT_FILE"]),
        "VECRAFT_JAVA_OPTS": f"{options} -Djdk.net.hosts.file={company.hosts}",
        "HTTPS_PROXY": f"http://{PROXY_USER}@127.0.0.1:{company.proxy_port}",
        "AWS_ACCESS_KEY_ID": "of-variable",
        "AWS_SECRET_ACCESS_KEY": "secret",
        "AWS_REGION": REGION,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_CONFIG_FILE": str(tmp_path / "aws-config"),
        "AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "aws-credentials"),
    }


def bucket(endpoint: str) -> str:
    return f"s3://bucket/vecraft?endpoint={endpoint}"


def failure_of_verify(program: Program, endpoint: str, env: Environment) -> str:
    done = program.run("snapshot", "verify", "--from", bucket(endpoint), env=env, code=None)
    assert done.returncode != 0
    return done.stderr


@pytest.mark.last_tier
def test_a_server_archives_and_embeds_through_the_proxy(
    program: Program, company: Company, inside: Environment, tmp_path: Path
) -> None:
    for secret in ("s3", "keys"):
        (tmp_path / secret).mkdir()
    shutil.copy(company.authority, tmp_path / "s3/ca.crt")
    server = program.serve(
        *("--data", "data", "--archive", bucket(company.url), "--archive-credentials", "s3"),
        *("--embedding-url", company.url, "--embedding-key-dir", "keys"),
        env=inside,
    )
    embedding = {"provider": "openai", "url": f"{company.url}/v1", "model": "m", "dimension": 2}
    server.call("PUT", "/v1/collections/texts", {"embedding": embedding})
    path, texts = "/v1/collections/texts/vectors", {"vectors": [{"id": "a", "text": "cat"}]}

    refused = server.http.post(path, json=texts)
    assert refused.status_code == 503
    assert "its certificate is not trusted" in refused.text and "ca.crt" in refused.text

    shutil.copy(company.authority, tmp_path / "keys/ca.crt")
    server.call("POST", path, texts)

    for name in ("first", "second"):
        server.run("snapshot", "create", name)
        server.run("snapshot", "delete", name)
    until(lambda: "is versioned" in server.log(), "the warning about versions")
    server.stop()
    assert server.log().count("NoncurrentVersionExpiration") == 1
    assert set(company.tunnels) == {f"{HOST}:{company.port}"}

    company.tunnels.clear()
    direct = {**inside, "AWS_CA_BUNDLE": str(company.authority), "NO_PROXY": "x.test, .corp.test"}
    checked = program.run(
        "snapshot", "verify", "--from", bucket(company.url), "--restore", env=direct
    )
    assert "texts: 1 record" in checked.stdout
    assert not company.tunnels


@pytest.mark.last_tier
def test_the_keys_of_an_issuer_come_through_the_proxy(
    program: Program, company: Company, inside: Environment, tmp_path: Path
) -> None:
    issuer = {"name": "sso", "issuer": "sso", "audience": "vecraft", "max_grants": ["read"]}
    settings = tmp_path / "issuers.json"
    settings.write_text(json.dumps({"issuers": [issuer | {"keys_url": f"{company.url}/keys"}]}))
    server = program.serve("--data", "data", "--issuers", settings, env=inside)
    until(lambda: "its certificate is not trusted" in server.log(), "the refusal")

    shutil.copy(company.authority, tmp_path / "ca.crt")
    until(lambda: "has 1 keys for signed tokens" in server.log(), "the keys")
    assert set(company.tunnels) == {f"{HOST}:{company.port}"}


def test_an_embedding_call_uses_the_proxy_and_names_it(
    program: Program, company: Company, inside: Environment
) -> None:
    proxy = f"127.0.0.1:{company.proxy_port}"
    wrong = {**inside, "HTTPS_PROXY": f"http://ann:guess@{proxy}"}
    server = program.serve("--data", "data", "--embedding-url", company.url, env=wrong)
    embedding = {"provider": "openai", "url": company.url, "model": "m", "dimension": 2}
    server.call("PUT", "/v1/collections/texts", {"embedding": embedding})
    refused = server.http.post(
        "/v1/collections/texts/vectors", json={"vectors": [{"id": "a", "text": "cat"}]}
    )
    assert f"the proxy {proxy} of HTTPS_PROXY" in refused.text and "guess" not in refused.text


def test_an_unknown_authority_and_a_wrong_name_are_refused(
    program: Program, company: Company, inside: Environment
) -> None:
    unknown = failure_of_verify(program, company.url, {**inside, "AWS_CA_BUNDLE": "typo.crt"})
    assert "its certificate is not trusted: typo.crt cannot be read" in unknown
    trusting = {**inside, "SSL_CERT_FILE": str(company.authority)}
    assert OTHER_HOST in failure_of_verify(
        program, f"https://{OTHER_HOST}:{company.port}", trusting
    )
    assert not company.signers


@pytest.mark.last_tier
def test_a_workload_identity_uses_proxy_and_authority(
    program: Program, company: Company, inside: Environment, tmp_path: Path
) -> None:
    (tmp_path / "token").write_text("token")
    identity = {
        "AWS_WEB_IDENTITY_TOKEN_FILE": str(tmp_path / "token"),
        "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/backup",
        "AWS_ENDPOINT_URL_STS": company.url,
        "SSL_CERT_FILE": str(company.authority),
    }
    failure = failure_of_verify(program, company.url, {**inside, **NO_KEYS, **identity})
    assert "there is no archive" in failure
    assert company.signers == {"of-sts"}
    assert len(company.tunnels) == 2


@pytest.mark.last_tier
def test_a_profile_of_single_sign_on(
    program: Program, company: Company, inside: Environment, tmp_path: Path
) -> None:
    (tmp_path / "aws-config").write_text(
        "[default]\nsso_session = work\nsso_account_id = 123456789012\nsso_role_name = backup\n"
        f"[sso-session work]\nsso_region = {REGION}\nsso_start_url = {company.url}\n"
    )
    cache = tmp_path / ".aws/sso/cache"
    cache.mkdir(parents=True)
    login = {"accessToken": "token", "expiresAt": EXPIRES}
    (cache / f"{hashlib.sha1(b'work').hexdigest()}.json").write_text(json.dumps(login))
    profile = {
        "HOME": str(tmp_path),
        "AWS_ENDPOINT_URL": company.url,
        "AWS_CA_BUNDLE": str(company.authority),
    }
    failure = failure_of_verify(program, company.url, {**inside, **NO_KEYS, **profile})
    assert "there is no archive" in failure
    assert company.signers == {"of-sso"}
