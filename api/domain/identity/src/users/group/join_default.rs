//! Default groups, which every new user joins.

use raft_store_core::{AbortError, StoredRecord, Tx};

use super::lookup::load_ancestry;
use super::member::{MembershipPeriod, plan_join};
use super::record::Groups;
use crate::RecordKey as _;
use crate::access::WriteAccess;
use crate::ids::{RealmId, UserId};
use crate::users::user::Provenance;

/// Adds a new user to the default groups and their ancestors. This does not depend on who creates the account, because
/// the realm's settings have decided it.
///
/// # Errors
/// When storage fails.
pub(crate) fn join_default_groups(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    groups: &[StoredRecord<Groups>],
    provenance: Provenance,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    for group in groups {
        let id = group.id();
        let ancestry = load_ancestry(tx, realm, id)?.unwrap_or_default();
        // No subgroup membership needs shortening, because all these memberships are permanent.
        let Ok(plan) = plan_join(tx, realm, user, &ancestry, MembershipPeriod::PERMANENT, provenance, |_| Ok(false))?
        else {
            continue;
        };
        if plan.len() > 0 {
            plan.write(tx, realm, user, id, write_access)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::{NewGroup, create, effective_groups};
    use crate::ids::{GroupId, UserId};
    use crate::realms::realm::{self, RealmPatch, SettingsPatch};
    use crate::testing::{TestRealm, root, vo};
    use crate::users::user::{self, NewUser, Provenance, UserPatch};

    /// This includes users created by a directory or an import.
    #[test]
    fn new_user_joins_the_default_groups_that_exist() {
        let fixture = TestRealm::new();
        for (id, name, parent) in [(1, "vo", None), (2, "users", Some(GroupId([1; 16])))] {
            let new = NewGroup { id: GroupId([id; 16]), name: name.into(), parent, ..NewGroup::default() };
            fixture.transact(|tx| create(tx, &vo(), &new, &root())).unwrap();
        }
        let groups = format!("VO/Users, gone, {}", GroupId([1; 16]));
        let settings = SettingsPatch { default_groups: Some(groups), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
        let id = UserId([7; 16]);
        let realm = fixture.realm();
        let fields = UserPatch { user_name: Some("mira".into()), ..UserPatch::default() };
        let new = NewUser { id, fields, provenance: Provenance::Provisioning };
        fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
        let joined = fixture.store.with_view(|view| effective_groups(view, &vo(), id)).unwrap();
        assert_eq!(joined.iter().map(|group| group.full_name.as_str()).collect::<Vec<_>>(), ["vo", "vo/users"]);
        let created = fixture.events().into_iter().find(|event| event["what"] == "user.create").unwrap();
        assert_eq!(created["changes"]["missing_groups"], serde_json::json!(["gone"]));
    }
}
