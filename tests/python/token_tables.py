"""Tables of permissions and proof URLs, which token_cases.py turns into cases for both libraries."""

READ, CREATE, MODIFY, STAGE, POLL = (f"allows storage.{name}" for name in ("read", "create", "modify", "stage", "poll"))

# A token's claims, a method of Token, and the last arguments for which the method returns true and false.
PERMISSIONS: list[tuple[dict[str, object], str, list[str], list[str]]] = [
    ({"scope": "storage.modify:/a"}, CREATE, ["/a", "/a/b"], ["/", "/ab"]),
    ({"scope": "storage.modify:/a"}, "has_scope", ["storage.modify:/a"], ["storage.create:/a"]),
    ({"scope": "storage.stage:/a"}, POLL, ["/a/b"], ["/b"]),
    ({"scope": "storage.create:/a"}, MODIFY, [], ["/a"]),
    ({"scope": "storage.poll:/a"}, STAGE, [], ["/a"]),
    ({"scope": "storage.stage:/a storage.modify:/a storage.read storage.read: :/"}, READ, [], ["/a"]),
    ({"scope": "files:read:/a:b"}, "allows files:read", ["/a:b/c"], ["/a"]),
    ({"scope": "storage.create:/a/b/"}, CREATE, ["/a/b/", "/a/b/c"], ["/a/b", "/a/bc", "/a/"]),
    ({"scope": "storage.modify:/a/b/"}, CREATE, ["/a/b/c"], ["/a/b"]),
    ({"scope": "storage.create:/a/b"}, CREATE, ["/a/b", "/a/b/"], ["/a", "/a/"]),
    ({"scope": "storage.create:/a/b/"}, "can_create_directory", ["/a", "/a/b", "/a/b/c/"], ["/a/c", "/a/b/..", ""]),
    ({"scope": "storage.modify:/a/b storage.read:/"}, "can_create_directory", ["/a/"], ["/b"]),
    ({"scope": "storage.read:/r storage.create:/c storage.modify:/m"}, "can_stat", ["/r", "/c/x", "/m"], ["/"]),
    ({"scope": "storage.stage:/s storage.poll:/p"}, "can_stat", ["/s"], ["/p"]),
    ({"scope": "storage.read:/%C3%BC"}, READ, ["/%c3%bc", "/ü/a"], ["/%FC", "/%25C3%25BC"]),
    ({"scope": "storage.read:/run=3 storage.read:/a%2Bb"}, READ, ["/run%3D3", "/a+b"], ["/run%253D3", "/a%20b"]),
    ({"scope": "storage.read:/%FE"}, READ, ["/%fe"], ["/%FF"]),
    ({"scope": "storage.read:/"}, READ, ["/", "/100%25", "/100%", "/%+1", "/a%2520b", "/a%2Eb"], ["", "//"]),
    ({"scope": "storage.read:/"}, READ, [], ["/%2e", "/.%2E", "/..%3Bx", "/a%2Fb", "/a%5Cb", "/a%00", "/%C2%85"]),
    ({"scope": "storage.read:/"}, READ, [], ["/%252e%252e", "/a%252Fb", "/%25%32%65", "/%c0%ae", "/%e0%80%af"]),
    ({"scope": "storage.read:/"}, READ, ["/%25252541"], ["/%2525252541"]),
    ({"roles": ["editor"], "roles_of": ["wiki"]}, "has_role", ["wiki/editor"], ["editor", "shop/editor", "wiki/x"]),
    ({"roles": ["wiki/editor"], "roles_of": ["wiki"]}, "has_role", ["wiki/editor"], ["editor", "wiki/wiki/editor"]),
    ({"roles": ["a/x", "b/y"], "roles_of": ["a", "b"]}, "has_role", ["a/x", "b/y"], ["a/y", "x"]),
    ({"roles": ["x"], "roles_of": ["https://a.example/b"]}, "has_role", ["https://a.example/b/x"], ["b/x"]),
    # In the kc profile, the claim `roles` lists groups.
    ({"roles": ["wiki", "wiki/editor"]}, "has_role", [], ["wiki", "wiki/editor"]),
    ({"realm_access": {"roles": ["staff"]}}, "has_role", ["staff"], ["wiki/staff", "/staff"]),
    ({"resource_access": {"wiki": {"roles": ["editor"]}}}, "has_role", ["wiki/editor"], ["editor", "shop/editor"]),
    ({"resource_access": ["wiki"], "realm_access": "staff"}, "has_role", [], ["wiki/editor", "staff"]),
]

# A request's URL, and the values of htu that match it and that do not.
PROOF_URLS: list[tuple[str, list[object], list[object]]] = [
    ("https://k.example/a", ["https://k.example/a?b=1", "https://k.example/a#b"], ["https://k.example/a%3Fb", "", 1]),
    ("https://k.example/a", ["HTTPS://K.Example/a"], ["https://k.example/A", "https://\u212a.example/a"]),
    ("https://k.example/a", ["https://k.example:443/a", "https://k.example:/a"], ["https://k.example:80/a"]),
    ("https://k.example/a", [], ["http://k.example/a", "https://u@k.example/a", "https://k.example\\a", "/a"]),
    ("https://k.example/a", ["https://k.example/../b/.././a"], ["https://k.example/a/.", "https://k.example//a"]),
    ("https://k.example/a/%C3%BC", ["https://k.example/%61/%c3%bc"], ["https://k.example/a%2F%C3%BC"]),
    ("http://[2001:DB8::80]:80", ["http://[2001:db8::80]/"], ["http://[2001:db8::80]:8080/"]),
]
