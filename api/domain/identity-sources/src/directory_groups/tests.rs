//! Tests which of the realm's groups the members of a directory group join.

use std::sync::Arc;

use serde_json::json;

use super::NameUniqueness::{Shared, Unchecked, Unique};
use super::{DirectoryGroup, id_attribute};
use crate::testing::Fixture;
use crate::{Claims, SourceAttributes};

const UUID: &str = "5f1c0a52-7d0e-4b1a-9c3e-0123456789ab";

fn group(id: &str, name: &str) -> DirectoryGroup {
    DirectoryGroup { uniqueness: Unique, ..DirectoryGroup::new(Some(id), &format!("cn={name},ou={id}"), name) }
}

impl Fixture {
    /// Creates `staff/ops` from a name alone, as release 0.3 did, and maps `selector` to it unless that is empty.
    fn with_ops(selector: &str) -> Self {
        let fixture = Self::new();
        fixture.upsert(&json!({ "entryUUID": "0", "uid": "olaf", "groups": ["ops"] }));
        if !selector.is_empty() {
            fixture.set(&[("group_map", &format!("{selector}=staff/ops"))]);
        }
        fixture
    }

    /// Returns the groups below `staff` that a member of the directory group gets.
    fn join(&self, group: DirectoryGroup) -> String {
        let claims = Claims::from_json(json!({ "entryUUID": "1", "uid": "anna" }).as_object().unwrap());
        let attributes = SourceAttributes { claims, directory_groups: vec![Arc::new(group)], ..Default::default() };
        let user = self.upsert_attributes("staff", &attributes, u64::MAX).user.unwrap();
        self.groups(user).iter().filter_map(|name| name.strip_prefix("staff/")).collect()
    }
}

#[test]
fn existing_group_or_mapping_is_bound_only_by_a_unique_name() {
    for (selector, name) in [("", "ops"), ("admins", "admins")] {
        let fixture = Fixture::with_ops(selector);
        for uniqueness in [Shared, Unchecked] {
            assert_eq!(fixture.join(DirectoryGroup { uniqueness, ..group("club", name) }), "");
        }
        assert_eq!(fixture.join(group("it", name)), "ops");
        assert_eq!(fixture.join(group("club", name)), "");
        assert_eq!(fixture.join(DirectoryGroup { uniqueness: Shared, ..group("it", name) }), "ops");
    }
}

#[test]
fn mapping_follows_a_rename_until_its_line_is_removed() {
    let fixture = Fixture::with_ops("admins");
    fixture.join(group("it", "admins"));
    fixture.set(&[("group_map", "admins=staff/ops\nother=staff/ops"), ("groups_include", "nothing")]);
    assert_eq!(fixture.join(group("it", "former")), "ops");
    fixture.set(&[("group_map", "")]);
    fixture.set(&[("group_map", "admins=staff/ops")]);
    assert_eq!(fixture.join(group("it", "former")), "");
    assert_eq!(fixture.join(group("new", "admins")), "ops");
}

#[test]
fn dn_or_id_selects_one_group_and_cannot_be_imitated_by_a_name() {
    for selector in [UUID.to_uppercase(), format!("CN=Admins, OU={UUID}")] {
        let fixture = Fixture::with_ops(&selector);
        assert_ne!(fixture.join(group("club", &selector)), "ops");
        assert_eq!(fixture.join(DirectoryGroup { uniqueness: Shared, ..group(UUID, "admins") }), "ops");
    }
    for selector in ["cn=ops,ou=it", UUID] {
        assert_eq!(Fixture::with_ops(selector).join(group("club", "ops")), "");
    }
}

#[test]
fn rename_to_a_taken_name_keeps_the_group_and_writes_nothing() {
    let fixture = Fixture::with_ops("");
    fixture.join(group("club", "chess"));
    let before = fixture.revision();
    assert_eq!(fixture.join(group("club", "ops")), "chess");
    assert_eq!(fixture.revision(), before);
    assert_eq!(fixture.join(group("club", "go")), "go");
}

#[test]
fn binding_survives_an_id_becoming_readable_but_not_a_change_of_the_attribute() {
    let fixture = Fixture::with_ops("admins");
    fixture.join(DirectoryGroup { uniqueness: Unique, ..DirectoryGroup::new(None, "cn=admins,ou=it", "admins") });
    assert_eq!(fixture.join(group("it", "admins")), "ops");
    assert_eq!(fixture.join(group("it", "renamed")), "ops");
    fixture.set(&[("group_id_from", "nsUniqueId")]);
    assert_eq!(fixture.join(group("rebuilt", "admins")), "ops");
}

#[test]
fn groups_are_identified_like_users_by_default() {
    let fixture = Fixture::new();
    assert_eq!(id_attribute(&fixture.source("staff")), "entryuuid");
    fixture.set(&[("id_from", "uid")]);
    assert_eq!(id_attribute(&fixture.source("staff")), "dn");
    fixture.set(&[("active_directory", "true")]);
    assert_eq!(id_attribute(&fixture.source("staff")), "objectguid");
}

#[test]
fn selector_stays_bound_when_its_line_gets_another_target() {
    let fixture = Fixture::with_ops("admins");
    fixture.join(group("club", "chess"));
    fixture.join(group("it", "admins"));
    fixture.set(&[("group_map", "admins=staff/chess")]);
    assert_eq!(fixture.join(group("namesake", "admins")), "");
    assert_eq!(fixture.join(group("it", "former")), "chess");
}
