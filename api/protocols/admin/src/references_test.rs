//! Renames, deletes and re-creates each kind of target under each kind of reference.

use std::collections::BTreeSet;

use raft_store_core::{ClusterLevel, DAY_MS, Keyspace, Table as _, TableId, layout};
use woad_identity::clients::cedar_policies;
use woad_identity::protocols::voms;
use woad_identity::references::{TargetKind, migrate_step, on_delete};
use woad_identity::users::group;
use woad_identity::{GroupId, RealmId};

use crate::testing::TestNode;

/// The target is called `zebra`, and `okapi` after a rename.
const SETUP: &str = r#"
POST /users {"user_name":"ann"}
POST /groups {"full_name":"staff"}
PUT /groups/name:staff/members/name:ann
POST /clients {"client_id":"wiki","client":{"client_name":"Wiki","grant_types":["client_credentials"],"scope":"openid"}}
PUT /application-roles?role=wiki/editor {}
PATCH /clients/wiki/policies {"files":{"w.cedarschema":"entity page; action read appliesTo { principal: User, resource: page };"}}
POST /identity-managers {"id":"uni","preset":"oidc","untested":true,"settings":{"issuer":"https://idp.example","client_id":"woad","client_secret":"secret"}}
"#;

/// Each line has: the requests that store a reference | the path and text that show it | the effect of deleting the
/// target, which is `removed`, `kept`, or the text of the error. `$ID` is the target's ID.
const TO_GROUPS: &str = r#"
PATCH . {"settings":{"default_groups":"staff, ZEBRA"}} | . staff, zebra | realm setting default_groups
PATCH . {"settings":{"registration_groups":"zebra"}} | . zebra | realm setting registration_groups
PATCH . {"settings":{"second_factor_groups":"$ID"}} | /configuration/sections/settings zebra | realm setting second_factor_groups
PATCH /identity-managers/uni {"untested":true,"settings":{"group_map":"cn=it=/zebra"}} | /identity-managers/uni cn=it=zebra | identity source uni (group_map)
PATCH /identity-managers/uni {"untested":true,"settings":{"default_groups":"zebra"}} | /identity-managers/uni zebra | identity source uni (default_groups)
PATCH /identity-managers/uni {"untested":true,"settings":{"group_parent":"zebra"}} | /identity-managers/uni zebra | identity source uni (group_parent)
PATCH /clients/wiki/policies {"files":{"ban.cedar":"forbid (principal in Group::\"zebra\", action, resource);"}} | /clients/wiki/policies zebra | Cedar policies of client wiki (ban.cedar)
POST /scope-policies {"rule":"DENY","group":"zebra","scopes":["email"]} | /configuration/sections/scope_policies zebra | scope policy 2
POST /scope-policies {"rule":"PERMIT","group":"zebra","scopes":["email"]} | /scope-policies email | removed
PUT /receivers/crm {"kind":"scim","url":"https://crm.example","groups":["zebra"]} | /receivers zebra | event subscription crm
POST /vos {"name":"zebra","host":"voms.example.org","port":15000} | /vos zebra | VO zebra
POST /groups {"full_name":"zebra/foal"} | /groups zebra/foal | not empty
PUT /groups/name:zebra/members/name:ann | /groups/name:zebra/members ann | not empty
PUT /groups/name:zebra/managers/name:ann | /groups/name:zebra/managers ann | removed
POST /roles {"role":"auditor","group":"zebra"} | /roles auditor | removed
POST /application-roles/assignments {"role":"wiki/editor","group":"zebra"} | /configuration/sections/roles zebra | removed
PATCH /clients/wiki {"restrict_access":true,"access_groups":["/Zebra"]} | /clients/wiki zebra | removed
PUT /organisations?group=zebra {"name":"Zoo"} | /organisations Zoo | removed
POST /invitations {"email":"new@example.org","groups":["zebra"]} | /invitations zebra | removed
POST /invitation-links {"name":"Course","max_uses":5,"groups":["zebra"]} | /invitation-links zebra | removed
POST /reviews {"name":"Yearly","group":"zebra","ends_ms":$SOON} | /reviews zebra | removed
"#;

const TO_USERS: &str = r#"
PUT /groups/name:staff/members/name:zebra | /groups/name:staff/members zebra | removed
PUT /groups/name:staff/managers/name:zebra | /groups/name:staff/managers zebra | removed
POST /roles {"role":"auditor","user":"zebra"} | /roles?user=zebra auditor | removed
POST /application-roles/assignments {"role":"wiki/editor","user":"zebra"} | /reports/access?user=zebra wiki/editor | removed
POST /scope-policies {"rule":"PERMIT","user":"zebra","scopes":["email"]} | /configuration/sections/scope_policies zebra | removed
PATCH /clients/wiki/policies {"files":{"own.cedar":"permit (principal == User::\"$ID\", action, resource);"}} | /clients/wiki/policies $ID | removed
"#;

const TO_CLIENTS: &str = r#"
POST /exchange-policies {"rule":"PERMIT","from":"wiki","to":"zebra"} | /exchange-policies zebra | removed
POST /exchange-policies {"rule":"DENY","from":"zebra","to":"zebra"} | /exchange-policies zebra | removed
PUT /receivers/crm {"kind":"ssf","url":"https://crm.example","application":"zebra"} | /receivers crm | removed
PATCH /clients/wiki {"role_audiences":["zebra"]} | /clients/wiki zebra | removed
PATCH /clients/zebra/policies {"files":{"z.cedarschema":"entity page;"}} | /clients/zebra/policies page | removed
POST /application-roles/assignments {"role":"zebra/admin","user":"ann"} | /reports/access?user=ann zebra/admin | removed
PUT /application-roles?role=all {"includes":["zebra/admin"]} && POST /application-roles/assignments {"role":"all","user":"ann"} | /reports/access?user=ann zebra/admin | removed
"#;

const TO_ROLES: &str = r#"
PATCH /clients/wiki/policies {"files":{"ban.cedar":"forbid (principal in Role::\"zebra\", action, resource);"}} | /clients/wiki/policies zebra | Cedar policies of client wiki (ban.cedar)
POST /application-roles/assignments {"role":"wiki/zebra","user":"ann"} | /reports/access?user=ann zebra | removed
POST /application-roles/assignments {"role":"wiki/zebra","group":"staff"} | /reports/access?user=ann zebra | removed
PATCH /clients/wiki {"restrict_access":true,"access_roles":["wiki/zebra"]} | /clients/wiki zebra | removed
PUT /application-roles?role=wiki/editor {"includes":["zebra"]} && POST /application-roles/assignments {"role":"wiki/editor","user":"ann"} | /reports/access?user=ann zebra | removed
"#;

const TO_SCOPES: &str = r#"
PATCH /clients/wiki {"scope":"openid zebra"} | /clients/wiki zebra | kept
POST /scope-policies {"rule":"DENY","scopes":["zebra"]} | /scope-policies zebra | kept
POST /exchange-policies {"rule":"DENY","from_scope":"zebra"} | /exchange-policies zebra | kept
"#;

const TO_SOURCES: &str = r#"
PUT /organisations?group=staff {"name":"Zoo","identity_manager":"zebra"} | /organisations zebra | removed
PATCH /identity-managers/uni {"untested":true,"settings":{"move_from":"zebra"}} | /identity-managers/uni zebra | removed
POST /identity-managers/zebra/scim-keys | /identity-managers/zebra used_ms | removed
PUT /users/name:ann/identity-manager {"to":"zebra"} | /identity-managers/zebra/people ann | still belong to this identity source
"#;

/// The requests for one kind of target. The IDs of clients, roles and identity sources never change.
struct TargetRequests {
    kind: TargetKind,
    create: &'static str,
    path: &'static str,
    /// The field that holds the target's name, if it can be renamed.
    name_field: Option<&'static str>,
}

const GROUP: TargetRequests = TargetRequests {
    kind: TargetKind::Group,
    create: r#"POST /groups {"full_name":"zebra"}"#,
    path: "/groups/name:zebra",
    name_field: Some("leaf"),
};

type RowSet = BTreeSet<(Vec<u8>, Vec<u8>)>;

impl TestNode {
    async fn with_target(target: &TargetRequests) -> Self {
        let node = Self::with_realm().await;
        node.run(SETUP).await;
        node.run(target.create).await;
        node
    }

    fn rows(&self) -> RowSet {
        let entries = self.store.kv().dump().into_iter();
        let rows = entries.filter(|(space, key, _)| {
            *space == Keyspace::State && layout::KeyKind::from_key(key) == Some(layout::KeyKind::Row)
        });
        rows.map(|(_, key, value)| (key, value)).collect()
    }

    /// Returns the tables with a row that is not in `before` and contains one of the byte strings.
    fn find_tables_containing(&self, before: &RowSet, needles: &[&[u8]]) -> BTreeSet<TableId> {
        let contains_needle = |bytes: &[u8]| {
            needles.iter().any(|needle| bytes.windows(needle.len()).any(|part| part.eq_ignore_ascii_case(needle)))
        };
        let rows = self.rows();
        let matching = rows.difference(before).filter(|(key, value)| contains_needle(key) || contains_needle(value));
        matching.map(|(key, _)| TableId(layout::parse_id(key).unwrap())).collect()
    }

    /// Returns the target's ID, which is random for a user or group.
    async fn target_id(&self, target: &TargetRequests) -> String {
        if target.name_field.is_none() {
            return "zebra".to_owned();
        }
        self.request(&format!("GET {}", target.path)).await.json()["id"].as_str().unwrap().to_owned()
    }

    async fn probe_matches(&self, probe: &str) -> bool {
        let (path, text) = probe.split_once(' ').unwrap();
        let response = self.request(&format!("GET {path}")).await;
        assert!(response.status.is_success(), "{path}: {}", response.text);
        response.text.contains(text)
    }

    async fn assert_conflict(&self, request: &str, text: &str) {
        let before = self.rows();
        let response = self.request(request).await;
        assert!(response.status == 409 && response.text.contains(text), "{request}: {} lacks {text}", response.text);
        assert!(self.rows() == before, "{request}");
    }

    /// Checks that the reference follows the target to its new name, and does not pass to a new object with the old
    /// name.
    async fn check_rename(&self, target: &TargetRequests, probe: &str, effect: &str) {
        let Some(field) = target.name_field else { return };
        let node = self.fork(None).await;
        let rename = format!(r#"PATCH {} {{"{field}":"okapi"}}"#, target.path);
        if effect.starts_with("VO") {
            return node.assert_conflict(&rename, effect).await;
        }
        node.run(&rename).await;
        node.run(target.create).await;
        assert!(node.probe_matches(&probe.replace("zebra", "okapi")).await, "{probe}");
        assert!(!probe.contains("zebra") || !node.probe_matches(probe).await, "{probe}");
        node.run(&format!("DELETE {}", target.path)).await;
        if target.kind == TargetKind::Group && !probe.contains("name:zebra") {
            node.run("POST /groups {\"full_name\":\"zoo\"}\nPUT /groups/name:okapi/parent {\"parent\":\"zoo\"}").await;
            node.run(r#"PATCH /groups/name:zoo {"leaf":"park"}"#).await;
            assert!(node.probe_matches(&probe.replace("zebra", "park/okapi")).await, "{probe}");
        }
    }
}

fn parse_cases(table: &str) -> impl Iterator<Item = [&str; 3]> {
    table.trim().lines().map(|line| line.split(" | ").collect::<Vec<_>>().try_into().unwrap())
}

async fn check_references(target: &TargetRequests, table: &str) {
    let base = TestNode::with_target(target).await;
    let before = base.rows();
    let id = base.target_id(target).await;
    let binary_id = GroupId::parse(&id).map_or_else(|_| id.clone().into_bytes(), |id| id.0.to_vec());
    let near_future_ms = base.store.with_view(|view| Ok(view.position().clock.0 + 10 * DAY_MS)).unwrap().to_string();
    for [requests, probe, effect] in parse_cases(table) {
        let node = base.fork(None).await;
        node.run(&requests.replace(" && ", "\n").replace("$ID", &id).replace("$SOON", &near_future_ms)).await;
        assert!(node.probe_matches(&probe.replace("$ID", &id)).await, "{requests}");
        let tables = node.find_tables_containing(&before, &[b"zebra", id.as_bytes(), &binary_id]);
        assert!(!tables.is_empty(), "{requests} stores no reference");
        for table in tables {
            assert!(on_delete(table, target.kind).is_some(), "{requests}: the reference in {table:?} is not declared");
        }
        let with_names = [
            group::Groups::ID,
            voms::Vos::ID,
            voms::VoSigners::ID,
            cedar_policies::PolicyFiles::ID,
            cedar_policies::PolicyVersions::ID,
        ];
        assert!(
            target.name_field.is_none()
                || node.find_tables_containing(&before, &[b"zebra"]).is_subset(&with_names.into()),
            "{requests} stores a name"
        );
        node.check_rename(target, &probe.replace("$ID", &id), effect).await;

        let delete = format!("DELETE {}", target.path);
        if !["removed", "kept"].contains(&effect) {
            node.assert_conflict(&delete, effect).await;
            continue;
        }
        node.run(&delete).await;
        assert!(!node.probe_matches("/reports/weak unresolved-reference").await, "{requests}");
        node.run(target.create).await;
        assert_eq!(
            node.probe_matches(&probe.replace("$ID", &node.target_id(target).await)).await,
            effect == "kept",
            "{requests}"
        );
    }
}

#[tokio::test]
async fn references_to_groups() {
    check_references(&GROUP, TO_GROUPS).await;
}

#[tokio::test]
async fn references_to_users() {
    let create = r#"POST /users {"user_name":"zebra"}"#;
    check_references(
        &TargetRequests { kind: TargetKind::User, create, path: "/users/name:zebra", name_field: Some("user_name") },
        TO_USERS,
    )
    .await;
}

#[tokio::test]
async fn references_to_clients() {
    let create = r#"POST /clients {"client_id":"zebra","client":{"client_name":"Z","grant_types":["client_credentials"],"scope":"openid"}}
PUT /application-roles?role=zebra/admin {}"#;
    check_references(
        &TargetRequests { kind: TargetKind::Client, create, path: "/clients/zebra", name_field: None },
        TO_CLIENTS,
    )
    .await;
}

#[tokio::test]
async fn references_to_roles() {
    let create = "PUT /application-roles?role=wiki/zebra {}";
    let path = "/application-roles?role=wiki/zebra";
    check_references(&TargetRequests { kind: TargetKind::Role, create, path, name_field: None }, TO_ROLES).await;
}

#[tokio::test]
async fn references_to_scopes() {
    let create = r#"POST /scopes {"scope":"zebra"}"#;
    check_references(
        &TargetRequests { kind: TargetKind::Scope, create, path: "/scopes/~zebra", name_field: None },
        TO_SCOPES,
    )
    .await;
}

#[tokio::test]
async fn references_to_identity_sources() {
    let create = r#"POST /identity-managers {"id":"zebra","preset":"scim"}"#;
    let path = "/identity-managers/zebra";
    check_references(&TargetRequests { kind: TargetKind::IdentitySource, create, path, name_field: None }, TO_SOURCES)
        .await;
}

#[tokio::test]
async fn names_from_before_the_upgrade_are_bound_by_the_migration_or_by_the_first_rename() {
    let base = TestNode::with_target(&GROUP).await;
    let realm = RealmId::parse("vo").unwrap();
    let before = base.rows();
    let id = base.target_id(&GROUP).await;
    let has_id = |node: &TestNode| {
        !node.find_tables_containing(&before, &[id.as_bytes(), &GroupId::parse(&id).unwrap().0]).is_empty()
    };
    for [request, probe, effect] in parse_cases(TO_GROUPS).filter(|case| case[2].ends_with(')')) {
        let node = base.fork(None).await;
        node.store.set_level(ClusterLevel::RELEASE_0_3);
        node.run(request).await;
        assert!(!node.store.run(|tx| migrate_step(tx, &realm)).unwrap() && !has_id(&node), "{request}");
        node.assert_conflict(r#"PATCH /groups/name:zebra {"leaf":"okapi"}"#, "upgrade finalise").await;
        node.assert_conflict("DELETE /groups/name:zebra", effect).await;
        node.store.set_level(ClusterLevel::RELEASE_0_4);
        node.check_rename(&GROUP, probe, effect).await;
        assert!((0..5).any(|_| !node.store.run(|tx| migrate_step(tx, &realm)).unwrap()), "{request}");
        assert_eq!(has_id(&node), !effect.contains("group_parent"), "{request}");
        node.check_rename(&GROUP, probe, effect).await;
    }
}
