//! Renames, deletes and re-creates each kind of target under each kind of reference.

use std::collections::BTreeSet;

use raft_store_core::{Keyspace, Level, Table as _, TableId, layout};
use woad_identity::references::{TargetKind, migrate_step, on_delete};
use woad_identity::{GroupId, RealmId, group, policy_set, voms};

use crate::testing::World;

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
PUT /organisations?group=zebra {"name":"Zoo"} | /organisations Zoo | removed
POST /invitations {"email":"new@example.org","groups":["zebra"]} | /invitations zebra | removed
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
PUT /users/name:ann/identity-manager {"to":"zebra"} | /identity-managers/zebra/people ann | belong to it
"#;

/// The requests for one kind of target. Clients, roles and identity sources cannot be renamed.
struct TargetRequests {
    kind: TargetKind,
    create: &'static str,
    path: &'static str,
    /// The field that holds the target's name, if it can be renamed.
    rename: Option<&'static str>,
}

const GROUP: TargetRequests = TargetRequests {
    kind: TargetKind::Group,
    create: r#"POST /groups {"full_name":"zebra"}"#,
    path: "/groups/name:zebra",
    rename: Some("leaf"),
};

type Rows = BTreeSet<(Vec<u8>, Vec<u8>)>;

impl World {
    async fn with_target(target: &TargetRequests) -> Self {
        let world = Self::with_realm().await;
        world.run(SETUP).await;
        world.run(target.create).await;
        world
    }

    fn rows(&self) -> Rows {
        let all = self.store.kv().dump().into_iter();
        let rows =
            all.filter(|(space, key, _)| *space == Keyspace::State && layout::Kind::of(key) == Some(layout::Kind::Row));
        rows.map(|(_, key, value)| (key, value)).collect()
    }

    /// Returns the tables with a row that is not in `before` and contains one of the byte strings.
    fn tables_with(&self, before: &Rows, needles: &[&[u8]]) -> BTreeSet<TableId> {
        let contains = |bytes: &[u8]| {
            needles.iter().any(|needle| bytes.windows(needle.len()).any(|part| part.eq_ignore_ascii_case(needle)))
        };
        let rows = self.rows();
        let matching = rows.difference(before).filter(|(key, value)| contains(key) || contains(value));
        matching.map(|(key, _)| TableId(layout::id_of(key).unwrap())).collect()
    }

    /// Returns the target's ID, which is random for a user or group.
    async fn target_id(&self, target: &TargetRequests) -> String {
        if target.rename.is_none() {
            return "zebra".to_owned();
        }
        self.request(&format!("GET {}", target.path)).await.json()["id"].as_str().unwrap().to_owned()
    }

    async fn shows(&self, probe: &str) -> bool {
        let (path, text) = probe.split_once(' ').unwrap();
        let answer = self.request(&format!("GET {path}")).await;
        assert!(answer.status.is_success(), "{path}: {}", answer.text);
        answer.text.contains(text)
    }

    async fn assert_conflict(&self, request: &str, text: &str) {
        let (before, answer) = (self.rows(), self.request(request).await);
        assert!(answer.status == 409 && answer.text.contains(text), "{request}: {} lacks {text}", answer.text);
        assert!(self.rows() == before, "{request}");
    }

    /// Checks that the reference follows the target to its new name, and does not pass to a new object with the old
    /// name.
    async fn check_rename(&self, target: &TargetRequests, probe: &str, effect: &str) {
        let Some(field) = target.rename else { return };
        let (world, rename) = (self.fork(None).await, format!(r#"PATCH {} {{"{field}":"okapi"}}"#, target.path));
        if effect.starts_with("VO") {
            return world.assert_conflict(&rename, effect).await;
        }
        world.run(&rename).await;
        world.run(target.create).await;
        assert!(world.shows(&probe.replace("zebra", "okapi")).await, "{probe}");
        assert!(!probe.contains("zebra") || !world.shows(probe).await, "{probe}");
        world.run(&format!("DELETE {}", target.path)).await;
        if target.kind == TargetKind::Group && !probe.contains("name:zebra") {
            world.run("POST /groups {\"full_name\":\"zoo\"}\nPUT /groups/name:okapi/parent {\"parent\":\"zoo\"}").await;
            world.run(r#"PATCH /groups/name:zoo {"leaf":"park"}"#).await;
            assert!(world.shows(&probe.replace("zebra", "park/okapi")).await, "{probe}");
        }
    }
}

fn cases(table: &str) -> impl Iterator<Item = [&str; 3]> {
    table.trim().lines().map(|line| line.split(" | ").collect::<Vec<_>>().try_into().unwrap())
}

async fn check(target: &TargetRequests, table: &str) {
    let base = World::with_target(target).await;
    let (before, id) = (base.rows(), base.target_id(target).await);
    let binary_id = GroupId::parse(&id).map_or_else(|_| id.clone().into_bytes(), |id| id.0.to_vec());
    let soon = base.store.look(|view| Ok(view.position().clock.0 + 10 * 86_400_000)).unwrap().to_string();
    for [requests, probe, effect] in cases(table) {
        let world = base.fork(None).await;
        world.run(&requests.replace(" && ", "\n").replace("$ID", &id).replace("$SOON", &soon)).await;
        assert!(world.shows(&probe.replace("$ID", &id)).await, "{requests}");
        let tables = world.tables_with(&before, &[b"zebra", id.as_bytes(), &binary_id]);
        assert!(!tables.is_empty(), "{requests} stores no reference");
        for table in tables {
            assert!(on_delete(table, target.kind).is_some(), "{requests}: the reference in {table:?} is not declared");
        }
        let with_names = [
            group::Groups::ID,
            voms::Vos::ID,
            voms::VoSigners::ID,
            policy_set::PolicyFiles::ID,
            policy_set::PolicyVersions::ID,
        ];
        assert!(
            target.rename.is_none() || world.tables_with(&before, &[b"zebra"]).is_subset(&with_names.into()),
            "{requests} stores a name"
        );
        world.check_rename(target, &probe.replace("$ID", &id), effect).await;

        let delete = format!("DELETE {}", target.path);
        if !["removed", "kept"].contains(&effect) {
            world.assert_conflict(&delete, effect).await;
            continue;
        }
        world.run(&delete).await;
        assert!(!world.shows("/reports/weak unresolved-reference").await, "{requests}");
        world.run(target.create).await;
        assert_eq!(
            world.shows(&probe.replace("$ID", &world.target_id(target).await)).await,
            effect == "kept",
            "{requests}"
        );
    }
}

#[tokio::test]
async fn references_to_groups() {
    check(&GROUP, TO_GROUPS).await;
}

#[tokio::test]
async fn references_to_users() {
    let create = r#"POST /users {"user_name":"zebra"}"#;
    check(
        &TargetRequests { kind: TargetKind::User, create, path: "/users/name:zebra", rename: Some("user_name") },
        TO_USERS,
    )
    .await;
}

#[tokio::test]
async fn references_to_clients() {
    let create = r#"POST /clients {"client_id":"zebra","client":{"client_name":"Z","grant_types":["client_credentials"],"scope":"openid"}}
PUT /application-roles?role=zebra/admin {}"#;
    check(&TargetRequests { kind: TargetKind::Client, create, path: "/clients/zebra", rename: None }, TO_CLIENTS).await;
}

#[tokio::test]
async fn references_to_roles() {
    let (create, path) = ("PUT /application-roles?role=wiki/zebra {}", "/application-roles?role=wiki/zebra");
    check(&TargetRequests { kind: TargetKind::Role, create, path, rename: None }, TO_ROLES).await;
}

#[tokio::test]
async fn references_to_scopes() {
    let create = r#"POST /scopes {"scope":"zebra"}"#;
    check(&TargetRequests { kind: TargetKind::Scope, create, path: "/scopes/~zebra", rename: None }, TO_SCOPES).await;
}

#[tokio::test]
async fn references_to_identity_sources() {
    let (create, path) = (r#"POST /identity-managers {"id":"zebra","preset":"scim"}"#, "/identity-managers/zebra");
    check(&TargetRequests { kind: TargetKind::IdentitySource, create, path, rename: None }, TO_SOURCES).await;
}

#[tokio::test]
async fn names_from_before_the_upgrade_are_bound_by_the_migration_or_by_the_first_rename() {
    let (base, realm) = (World::with_target(&GROUP).await, RealmId::parse("vo").unwrap());
    let (before, id) = (base.rows(), base.target_id(&GROUP).await);
    let has_id =
        |world: &World| !world.tables_with(&before, &[id.as_bytes(), &GroupId::parse(&id).unwrap().0]).is_empty();
    for [request, probe, effect] in cases(TO_GROUPS).filter(|case| case[2].ends_with(')')) {
        let world = base.fork(None).await;
        world.store.set_level(Level::PEOPLE);
        world.run(request).await;
        assert!(!world.store.run(|tx| migrate_step(tx, &realm)).unwrap() && !has_id(&world), "{request}");
        world.assert_conflict(r#"PATCH /groups/name:zebra {"leaf":"okapi"}"#, "upgrade finalise").await;
        world.assert_conflict("DELETE /groups/name:zebra", effect).await;
        world.store.set_level(Level::RELEASE_0_4);
        world.check_rename(&GROUP, probe, effect).await;
        assert!((0..5).any(|_| !world.store.run(|tx| migrate_step(tx, &realm)).unwrap()), "{request}");
        assert_eq!(has_id(&world), !effect.contains("group_parent"), "{request}");
        world.check_rename(&GROUP, probe, effect).await;
    }
}
