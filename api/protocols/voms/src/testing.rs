//! Test fixture: a realm with the VO `test.vo`, in which Alice, who holds a certificate from the test CA, has groups
//! and roles.

use std::ops::Deref;

use prometheus::Registry;
use woad_http::Services;
use woad_identity::protocols::voms::{self, SignerFiles, VoSettings};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, CertificateIdentity, Label, NewCertificate, Provenance};
use woad_identity::{Caller, GroupId, UserId, VoName};
use woad_test_realm::{TestRealm, vo as realm};

pub(crate) const ALICE: UserId = UserId([1; 16]);
pub(crate) const BEN: UserId = UserId([2; 16]);
pub(crate) const CA_NAME: &str = "/C=IT/O=Test Grid/CN=Test Grid CA";
pub(crate) const ALICE_SUBJECT: &str = "/C=IT/O=Test Grid/CN=Alice Example";

const GROUPS: [(u8, &str, Option<u8>, &[&str]); 5] = [
    (1, "test.vo", None, &[]),
    (2, "production", Some(1), &[]),
    (3, "production", Some(2), &["voms.role"]),
    (4, "pilot", Some(1), &["voms.role"]),
    (5, "analysis", Some(1), &["wlcg.optional-group"]),
];

/// A realm in which Alice is in all groups except the `production` role, and Ben is in none.
pub(crate) struct Fixture(TestRealm);

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

pub(crate) fn vo() -> VoName {
    VoName::parse("test.vo").unwrap()
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let fixture = Self(TestRealm::new(woad_http::tables()));
        let settings = VoSettings::new("voms.test.example", 15000);
        fixture.run_operation(|tx| voms::create(tx, &realm(), &vo(), &settings, &Caller::system()));
        let read_pem = |file: &str| std::fs::read_to_string(test_data_path(file)).unwrap();
        let files = SignerFiles::from_pem(&read_pem("pki/host.cert.pem"), Some(&read_pem("pki/host.key.pem"))).unwrap();
        fixture.run_operation(|tx| voms::import(tx, &realm(), &vo(), &files, &Caller::system()));
        for (id, name, parent, labels) in GROUPS {
            let labels = labels.iter().map(|name| Label { name: (*name).to_owned(), ..Label::default() }).collect();
            let id = GroupId([id; 16]);
            let parent = parent.map(|parent| GroupId([parent; 16]));
            let new = NewGroup { id, name: name.to_owned(), parent, labels, ..NewGroup::default() };
            fixture.run_operation(|tx| group::create(tx, &realm(), &new, &Caller::system()));
        }
        for (id, name) in [(ALICE, "alice"), (BEN, "ben")] {
            fixture.insert_user(id, name, "", None);
        }
        fixture.add_certificate(ALICE, ALICE_SUBJECT, CA_NAME);
        for group in [2, 4, 5] {
            fixture.add_member(ALICE, group);
        }
        fixture
    }

    pub(crate) fn add_member(&self, user: UserId, group: u8) {
        let group = GroupId([group; 16]);
        let provenance = Provenance::Administrator;
        self.run_operation(|tx| group::add_member(tx, &realm(), user, group, None, provenance, &Caller::system()));
    }

    pub(crate) fn add_certificate(&self, user: UserId, subject: &str, issuer: &str) {
        let identity = CertificateIdentity::from_names(subject, issuer).unwrap();
        let new = NewCertificate { identity, label: String::new(), primary: false };
        let provenance = Provenance::Administrator;
        self.run_operation(|tx| user::add_certificate(tx, &realm(), user, &new, provenance, &Caller::system()));
    }

    pub(crate) fn update_vo(&self, change: impl Fn(&mut VoSettings)) {
        self.run_operation(|tx| voms::update(tx, &realm(), &vo(), &change, None, &Caller::system()));
    }

    pub(crate) fn services(&self) -> Services {
        Services::new(self.store(), woad_http::Metrics::register(&Registry::new()).unwrap())
    }
}

/// Returns the path of a file of the test CA.
pub(crate) fn test_data_path(file: &str) -> String {
    format!("{}/../../../tests/voms/{file}", env!("CARGO_MANIFEST_DIR"))
}
