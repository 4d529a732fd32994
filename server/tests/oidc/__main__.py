"""Installs the packages of the OpenID Connect provider for tests, and prints the path of its program."""

from server.tests.oidc.provider import install

print(install())
