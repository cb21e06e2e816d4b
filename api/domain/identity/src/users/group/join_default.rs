//! Default groups, which every new user joins.

use raft_store_core::{Abort, Stored, Tx};

use super::lookup::chain;
use super::member::{Span, joining};
use super::record::Groups;
use crate::access::Allowed;
use crate::ids::{RealmId, UserId};
use crate::user::Provenance;

/// Adds a new user to the default groups and their ancestors. This does not depend on who creates the account, because
/// the realm's settings have decided it.
///
/// # Errors
/// When storage fails.
pub(crate) fn join_default(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    groups: &[Stored<Groups>],
    provenance: Provenance,
    allowed: &Allowed<'_>,
) -> Result<(), Abort> {
    for group in groups {
        let id = group.key.1;
        let chain = chain(tx, realm, id)?.unwrap_or_default();
        // No subgroup membership needs shortening, because all these memberships are permanent.
        let Ok(joining) = joining(tx, realm, user, &chain, Span::ALWAYS, provenance, |_| Ok(false))? else { continue };
        if joining.len() > 0 {
            joining.write(tx, realm, user, id, allowed)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::{NewGroup, create, groups_of};
    use crate::ids::{GroupId, UserId};
    use crate::realm::{self, RealmPatch, SettingsPatch};
    use crate::testing::{World, root, vo};
    use crate::user::{self, NewUser, Provenance, UserPatch};

    /// This includes users created by a directory or an import.
    #[test]
    fn every_new_person_joins_the_realms_groups_that_are_there() {
        let world = World::new();
        for (id, name, parent) in [(1, "vo", None), (2, "users", Some(GroupId([1; 16])))] {
            let new = NewGroup { id: GroupId([id; 16]), name: name.into(), parent, ..NewGroup::default() };
            world.decided(|tx| create(tx, &vo(), &new, &root())).unwrap();
        }
        let groups = format!("VO/Users, gone, {}", GroupId([1; 16]));
        let settings = SettingsPatch { default_groups: Some(groups), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
        let (id, realm) = (UserId([7; 16]), world.realm());
        let fields = UserPatch { user_name: Some("mira".into()), ..UserPatch::default() };
        let new = NewUser { id, fields, provenance: Provenance::Provisioning };
        world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
        let joined = world.store.look(|view| groups_of(view, &vo(), id)).unwrap();
        assert_eq!(joined.iter().map(|group| group.full_name.as_str()).collect::<Vec<_>>(), ["vo", "vo/users"]);
        let made = world.events().into_iter().find(|event| event["what"] == "user.create").unwrap();
        assert_eq!(made["changes"]["missing_groups"], serde_json::json!(["gone"]));
    }
}
