//! A test realm with groups and their managers.

use std::ops::Deref;

use raft_store_core::StoredRecord;
use woad_identity::access::Caller;
use woad_identity::authentication::session;
use woad_identity::realms::realm::{self, RealmPatch, Realms, SettingsPatch};
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::{self, Authority, Provenance};
use woad_identity::{GroupId, UserId};
use woad_test_realm::{TestRealm, cheap_password_hash, vo};

/// An administrator.
pub(crate) const ADA: UserId = UserId([0xa1; 16]);
/// Manages [`CMS`].
pub(crate) const MAX: UserId = UserId([0xa2; 16]);
/// Manages [`PROD`].
pub(crate) const PETRA: UserId = UserId([0xa3; 16]);
/// Members who belong to no group.
pub(crate) const MIRA: UserId = UserId([0xa4; 16]);
pub(crate) const PAT: UserId = UserId([0xa5; 16]);
const USERS: [(UserId, &str); 5] = [(ADA, "ada"), (MAX, "max"), (PETRA, "petra"), (MIRA, "mira"), (PAT, "pat")];

/// The group `cms`.
pub(crate) const CMS: GroupId = GroupId([0xb1; 16]);
/// The subgroup `cms/prod`.
pub(crate) const PROD: GroupId = GroupId([0xb2; 16]);
/// A group without managers.
pub(crate) const UNMANAGED: GroupId = GroupId([0xb3; 16]);

pub(crate) struct Fixture(TestRealm);

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

impl Fixture {
    /// Creates the fixture in a realm that sends email.
    pub(crate) fn new() -> Self {
        let fixture = Self::without_email();
        let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        fixture
    }

    /// Creates the fixture in a realm that sends no email.
    pub(crate) fn without_email() -> Self {
        let realm = TestRealm::new(woad_identity::tables());
        let system = Caller::system();
        for (id, name) in USERS {
            realm.insert_user(id, name, "", Some(&cheap_password_hash()));
        }
        realm.run_operation(|tx| user::grant_authority(tx, &vo(), ADA, Authority::Administrator, &system));
        for (id, name, parent) in [(CMS, "cms", None), (PROD, "prod", Some(CMS)), (UNMANAGED, "free", None)] {
            let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
            realm.run_operation(|tx| group::create(tx, &vo(), &new, &system));
        }
        for (group, manager) in [(CMS, MAX), (PROD, PETRA)] {
            realm.run_operation(|tx| group::add_manager(tx, &vo(), group, manager, &system));
        }
        Self(realm)
    }

    /// Returns a caller with a browser session for this user.
    pub(crate) fn session_caller(&self, id: UserId) -> Caller {
        let (_, name) = USERS.iter().find(|(user_id, _)| *user_id == id).unwrap();
        let token = self.sign_in_user(name);
        let session =
            self.memory_store.with_view(|view| session::validate(view, &vo(), &token.hash())).unwrap().unwrap();
        Caller::session(&session, None, "r1")
    }

    pub(crate) fn realm_row(&self) -> StoredRecord<Realms> {
        self.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap()
    }

    /// Returns bytes that differ at every revision.
    pub(crate) fn random(&self) -> [u8; 10] {
        [self.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap()
    }

    pub(crate) fn join(&self, user_id: UserId, group: GroupId, validity: Option<MembershipPeriod>) {
        let provenance = Provenance::Administrator;
        self.run_operation(|tx| group::add_member(tx, &vo(), user_id, group, validity, provenance, &Caller::system()));
    }
}
