#!/usr/bin/env python3
"""The table of products in docs/administer/identity-sources.md.

A cell names a kind of test only if that test has passed.

providers.py filter         the tests, as cargo-nextest's -E takes them
providers.py write REPORT   writes the table from their JUnit report, and fails if one of them did not pass
"""

import re
import sys
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

PAGE = Path(__file__).resolve().parent.parent / "docs/administer/identity-sources.md"
TABLE = re.compile(r"(?<=<!-- providers -->\n).*(?=<!-- end of providers -->)", re.DOTALL)
PROTOCOLS = ("LDAP", "OpenID Connect", "SCIM")
UNTESTED = "by specification"


class Evidence(NamedTuple):
    """What a cell says if this test has passed."""

    says: str
    test: str


REAL = Evidence("**real server**", "users_of_slapd_active_directory_and_another_woad_sign_in_with_chromium")
REQUESTS = Evidence("its requests", "each_service_also_works_on_an_identity_source_endpoint")
NONE = Evidence(UNTESTED, "")


def mock(test: str) -> Evidence:
    return Evidence("mock", test)


# For each protocol; None: the product does not speak it.
PRODUCTS: dict[str, tuple[Evidence | None, Evidence | None, Evidence | None]] = {
    "389 Directory Server": (Evidence("**real server**", "locks_of_389_directory_server_suspend_users"), None, None),
    "Active Directory": (REAL, None, None),
    "AD FS": (None, NONE, None),
    "Amazon Cognito": (None, NONE, None),
    "Apple": (None, mock("apple_and_private_key_jwt_providers_receive_a_signed_client_credential"), None),
    "Centrify": (NONE, NONE, None),
    "CILogon, EGI Check-in, GitLab, Google, ORCID": (None, NONE, None),
    "Entra ID": (None, mock("only_listed_microsoft_tenants_can_sign_in"), REQUESTS),
    "FreeIPA": (mock("freeipa_preset_reads_its_ids_locks_and_user_groups"), None, None),
    "GitHub (OAuth 2)": (None, mock("github_has_no_id_token_and_identifies_users_by_number"), None),
    "JumpCloud": (NONE, NONE, REQUESTS),
    "Keycloak": (None, mock("missing_groups_claim_is_handled_as_configured_and_overage_is_reported"), None),
    "oidc-provider (npm)": (None, Evidence("**real server**", "signed_userinfo_is_verified_and_used"), None),
    "Okta": (NONE, mock("user_deactivated_by_scim_in_any_syntax_has_no_active_token_on_any_node"), REQUESTS),
    "OneLogin": (NONE, NONE, REQUESTS),
    "OpenLDAP": (REAL, None, None),
    "Oracle Access Manager": (None, NONE, NONE),
    "Ping Identity": (NONE, NONE, NONE),
    "Woad": (None, REAL, None),
}
TESTS = sorted({cell.test for cells in PRODUCTS.values() for cell in cells if cell and cell.test})


def passed(report: str) -> set[str]:
    cases = ElementTree.fromstring(report).iter("testcase")
    good = (case for case in cases if not any(child.tag in ("failure", "error", "skipped") for child in case))
    return {case.get("name", "").rsplit("::", 1)[-1] for case in good}


def table(good: set[str]) -> str:
    def word(cell: Evidence | None) -> str:
        if cell is None:
            return ""
        return cell.says if cell.test in good else UNTESTED

    rows = [("Product", *PROTOCOLS), ("---",) * (len(PROTOCOLS) + 1)]
    rows += [(product, *map(word, cells)) for product, cells in PRODUCTS.items()]
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def main(arguments: list[str]) -> int:
    match arguments:
        case ["filter"]:
            print(" + ".join(f"test({test})" for test in TESTS))
            return 0
        case ["write", report]:
            good = passed(Path(report).read_text())
            PAGE.write_text(TABLE.sub(table(good), PAGE.read_text()))
            print(table(good), end="")
            missing = [test for test in TESTS if test not in good]
            for test in missing:
                print(f"did not pass: {test}", file=sys.stderr)
            return 1 if missing else 0
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
