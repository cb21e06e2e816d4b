//! Table-driven tests of which attributes each user gets.

use proptest::prelude::*;
use prost::Message as _;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::{Batch, ClusterLevel, Kv as _, StoreError, StoredRecord};

use super::*;
use crate::access::Caller;
use crate::golden::{compare, hex};
use crate::testing::{START, TestRealm, root, vo as realm};
use crate::tokens::token::JwtProfile;
use crate::tokens::token::testing::{TokenFixture, gid, uid};
use crate::users::group::{self, MembershipPeriod, NewGroup};
use crate::users::user::{self, Attribute, CertificateIdentity, Label, NewCertificate, Provenance, UserPatch};

const HOST: &str = "voms.example.org";

pub(super) fn vo_name(text: &str) -> VoName {
    VoName::parse(text).unwrap()
}

/// A realm with the VO `cms` and the groups of [`TokenFixture::with_default_realm`]. Alice is in `cms`, and in the
/// optional groups `cms/uscms` and `cms/ALARM`. Also under `cms` are `prod` (4) with the role `pilot` (5), and the role
/// `VO-Admin` (6).
pub(super) struct VoFixture(TokenFixture);

impl std::ops::Deref for VoFixture {
    type Target = TokenFixture;
    fn deref(&self) -> &TokenFixture {
        &self.0
    }
}

impl VoFixture {
    pub(super) fn new() -> Self {
        Self::with_profile(JwtProfile::Iam)
    }

    pub(super) fn with_profile(profile: JwtProfile) -> Self {
        let mut new_realm = crate::testing::new_realm("vo");
        new_realm.settings.default_profile = profile;
        let fixture = Self(TokenFixture::new(&new_realm, "openid wlcg.groups"));
        fixture.transact(|tx| create(tx, &realm(), &vo_name("cms"), &VoSettings::new(HOST, 15000), &root())).unwrap();
        fixture.add_labelled_group(4, "prod", Some(1), &[]);
        fixture.add_labelled_group(5, "pilot", Some(4), &["voms.role"]);
        fixture.add_labelled_group(6, "VO-Admin", Some(1), &["voms.role", "wlcg.optional-group"]);
        fixture.add_certificate(1, "CN=Alice,O=Lab");
        fixture
    }

    pub(super) fn add_labelled_group(&self, n: u8, name: &str, parent: Option<u8>, labels: &[&str]) {
        let to_label = |name: &&str| Label { name: (*name).to_owned(), ..Label::default() };
        let name = name.to_owned();
        let parent = parent.map(gid);
        let new =
            NewGroup { id: gid(n), name, parent, labels: labels.iter().map(to_label).collect(), ..NewGroup::default() };
        self.transact(|tx| group::create(tx, &realm(), &new, &root())).unwrap();
    }

    pub(super) fn add_certificate(&self, user: u8, subject: &str) {
        let identity = CertificateIdentity::from_names(subject, "CN=CA").unwrap();
        let new = NewCertificate { identity, label: String::new(), primary: false };
        let provenance = Provenance::Administrator;
        self.transact(|tx| user::add_certificate(tx, &realm(), uid(user), &new, provenance, &root())).unwrap();
    }

    pub(super) fn vo(&self) -> StoredRecord<Vos> {
        self.store.with_view(|view| get(view, &realm(), &vo_name("cms"))).unwrap().unwrap()
    }

    pub(super) fn request_attributes(
        &self,
        subject: &str,
        request: &FqanRequest,
    ) -> Result<VomsAttributes, VomsDenial> {
        let vo = self.vo();
        let holder = CertificateIdentity::from_names(subject, "CN=CA").unwrap();
        self.store.with_view(|view| resolve_attributes(view, &vo, &holder, request)).unwrap()
    }

    /// Returns Alice's FQANs in the short form on one line, or the denial message.
    fn issued_fqans(&self, request: &FqanRequest) -> String {
        match self.request_attributes("CN=Alice,O=Lab", request) {
            Ok(issued) => issued.fqans.join(" ").replace("/Role=NULL", "").replace("/Capability=NULL", ""),
            Err(denial) => denial.to_string(),
        }
    }
}

#[test]
fn requested_fqans_come_first_and_compulsory_groups_are_always_included() {
    let fixture = VoFixture::new();
    for group in [5, 6] {
        fixture.join(1, group);
    }
    let split = |text: &str| text.split_whitespace().map(str::to_owned).collect();
    for (fqans, requests_all, order, issued) in [
        ("", false, "", "/cms /cms/prod"),
        ("/cms", false, "", "/cms /cms/prod"),
        ("/cms/prod", false, "", "/cms/prod /cms"),
        ("/cms/uscms", false, "", "/cms/uscms /cms /cms/prod"),
        ("/cms/prod/Role=pilot", false, "", "/cms/prod/Role=pilot /cms /cms/prod"),
        ("/cms/prod/Role=pilot/Capability=NULL", false, "", "/cms/prod/Role=pilot /cms /cms/prod"),
        ("/cms/prod/Role=NULL/Capability=NULL", false, "", "/cms/prod /cms"),
        ("/cms/Role=VO-Admin /cms/ALARM", false, "", "/cms/Role=VO-Admin /cms/ALARM /cms /cms/prod"),
        ("/cms/ALARM /cms/Role=VO-Admin /cms/ALARM", false, "", "/cms/ALARM /cms/Role=VO-Admin /cms /cms/prod"),
        ("/Role=pilot", false, "", "/cms/prod/Role=pilot /cms /cms/prod"),
        ("", true, "", "/cms /cms/prod /cms/ALARM /cms/uscms /cms/Role=VO-Admin /cms/prod/Role=pilot"),
        // An order only rearranges FQANs that are included anyway, and requests none.
        ("/cms", false, "/cms/prod", "/cms/prod /cms"),
        ("", false, "/cms/uscms /cms/prod:pilot", "/cms /cms/prod"),
        (
            "/cms/prod/Role=pilot /cms/uscms",
            false,
            "/cms/uscms /nonsense x",
            "/cms/uscms /cms/prod/Role=pilot /cms /cms/prod",
        ),
        ("/cms/prod/Role=pilot /cms", false, "/cms /cms/prod:pilot", "/cms /cms/prod/Role=pilot /cms/prod"),
    ] {
        let request = FqanRequest { fqans: split(fqans), all: requests_all, order: split(order), proxy_fqans: None };
        assert_eq!(fixture.issued_fqans(&request), issued, "{fqans} all={requests_all} order={order}");
    }
}

#[test]
fn fqan_that_the_user_lacks_fails_the_whole_request() {
    let fixture = VoFixture::new();
    fixture.add_labelled_group(7, "atlas", None, &[]);
    fixture.join(1, 7);
    fixture.add_labelled_group(8, "Role=fake", Some(1), &[]);
    fixture.join(1, 8);
    fixture.join(1, 4);
    for text in [
        "/cms/Role=VO-Admin",
        "/cms/prod/Role=pilot",
        "/Role=pilot",
        // A group of another VO, a group that does not exist, and a group named like a role.
        "/atlas",
        "/cms/nope",
        "/cms/Role=fake",
        "/cms/prod/Role=prod",
        "/CMS",
        "cms",
        "/",
        "",
        "/cms/../cms",
        "/cms/",
        "//cms",
        "/cms/*",
        "/cms/Role=",
        "/cms/Role=NULL/Role=VO-Admin",
        "<x>&\"'",
        &format!("/cms/{}", "x".repeat(300)),
    ] {
        let request = FqanRequest { fqans: vec!["/cms".into(), text.to_owned()], ..FqanRequest::default() };
        let denial = fixture.request_attributes("CN=Alice,O=Lab", &request);
        assert_eq!(denial, Err(VomsDenial::FqanNotHeld(text.to_owned())), "{text}");
    }
    let request = FqanRequest { all: true, ..FqanRequest::default() };
    assert_eq!(fixture.issued_fqans(&request), "/cms /cms/prod /cms/ALARM /cms/uscms");
}

#[test]
fn role_is_not_issued_under_the_name_of_its_group() {
    let fixture = VoFixture::new();
    fixture.join(1, 5);
    assert_eq!(
        fixture.issued_fqans(&FqanRequest { fqans: vec!["/cms/prod/pilot".into()], ..FqanRequest::default() }),
        "User is not authorized to request attribute '/cms/prod/pilot' or attribute does not exist."
    );
}

#[test]
fn fqans_are_long_unless_the_vo_uses_the_short_form() {
    let fixture = VoFixture::new();
    fixture.join(1, 5);
    let request = FqanRequest { fqans: vec!["/cms/prod/Role=pilot".into()], ..FqanRequest::default() };
    let issued = fixture.request_attributes("CN=Alice,O=Lab", &request).unwrap().fqans;
    let long = [
        "/cms/prod/Role=pilot/Capability=NULL",
        "/cms/Role=NULL/Capability=NULL",
        "/cms/prod/Role=NULL/Capability=NULL",
    ];
    assert_eq!(issued, long);
    let mut vo = fixture.vo();
    vo.row.short_fqans = true;
    let alice = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=CA").unwrap();
    let issued =
        fixture.store.with_view(|view| resolve_attributes(view, &vo, &alice, &request)).unwrap().unwrap().fqans;
    assert_eq!(issued, ["/cms/prod/Role=pilot", "/cms", "/cms/prod"]);
}

#[test]
fn proxy_gets_no_fqan_that_it_does_not_already_have() {
    let fixture = VoFixture::new();
    fixture.join(1, 5);
    let alice = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=CA").unwrap();
    let (not_extendable, extendable) = (false, true);
    let fetch = |extendable, held_fqans: &[&str], fqans: &[&str], order: &[&str]| {
        let mut vo = fixture.vo();
        vo.row.short_fqans = true;
        vo.row.extendable_proxies = extendable;
        let to_strings = |list: &[&str]| list.iter().map(|text| (*text).to_owned()).collect();
        let held_fqans = Some(held_fqans.iter().map(|text| Fqan::parse(text).unwrap()).collect());
        let request =
            FqanRequest { fqans: to_strings(fqans), order: to_strings(order), proxy_fqans: held_fqans, all: false };
        let issued = fixture.store.with_view(|view| resolve_attributes(view, &vo, &alice, &request)).unwrap();
        issued.map(|issued| (issued.fqans.join(" "), issued.omitted_count, issued.is_order_satisfied))
    };
    let in_order = |fqans: &str, left_out| Ok((fqans.to_owned(), left_out, true));
    let out_of_order = |fqans: &str, left_out| Ok((fqans.to_owned(), left_out, false));
    let long_form_fqan = "/cms/prod/Role=pilot/Capability=NULL";
    let pilot = "/cms/prod/Role=pilot";
    assert_eq!(fetch(not_extendable, &["/cms", "/cms/prod"], &[], &[]), in_order("/cms /cms/prod", 0));
    assert_eq!(fetch(not_extendable, &["/cms/Role=NULL/Capability=NULL"], &[], &[]), in_order("/cms", 1));
    assert_eq!(fetch(not_extendable, &["/cms"], &[pilot], &[pilot]), out_of_order("/cms", 2));
    assert_eq!(
        fetch(not_extendable, &["/cms", long_form_fqan], &[pilot], &[pilot]),
        in_order("/cms/prod/Role=pilot /cms", 1)
    );
    assert_eq!(fetch(not_extendable, &["/cms", "/cms/uscms"], &["/cms/uscms"], &[]), in_order("/cms/uscms /cms", 1));
    // An FQAN that the proxy contains, but that the user has lost, is not issued again.
    let lost = "/cms/Role=VO-Admin";
    assert_eq!(fetch(not_extendable, &["/cms", lost], &[lost], &[]), Err(VomsDenial::FqanNotHeld(lost.to_owned())));
    assert_eq!(fetch(not_extendable, &[lost], &[], &[]), Err(VomsDenial::NotInProxy));
    assert_eq!(fetch(not_extendable, &[], &[pilot], &[]), Err(VomsDenial::NotInProxy));
    assert_eq!(fetch(extendable, &["/cms"], &[pilot], &[pilot]), in_order("/cms/prod/Role=pilot /cms /cms/prod", 0));
}

#[test]
fn unknown_and_blocked_users_are_denied_with_messages_that_clients_know() {
    let fixture = VoFixture::new();
    fixture.add_user(2, "ben");
    fixture.add_certificate(2, "CN=Ben");
    let fetch = |subject: &str| {
        fixture.request_attributes(subject, &FqanRequest::default()).map_err(|denial| denial.to_string())
    };
    let unknown_user = |subject: &str| Err(format!("User unknown to this VO: '{subject}' (issued by 'CN=CA')"));
    assert_eq!(fetch("CN=Unknown").map(drop), unknown_user("CN=Unknown"));
    assert_eq!(fetch("CN=Ben").map(drop), unknown_user("CN=Ben"), "in the realm, but not in the VO");
    let other = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=Other CA").unwrap();
    let denial = fixture
        .store
        .with_view(|view| resolve_attributes(view, &fixture.vo(), &other, &FqanRequest::default()))
        .unwrap();
    assert!(matches!(denial, Err(VomsDenial::UnknownUser { .. })), "a subject matches only together with its issuer");

    let inactive = Err("User 'CN=Alice,O=Lab, CN=CA' is not active.".to_owned());
    fixture.transact(|tx| user::suspend(tx, &realm(), uid(1), &root())).unwrap();
    assert_eq!(fetch("CN=Alice,O=Lab").map(drop), inactive);
    fixture.transact(|tx| user::resume(tx, &realm(), uid(1), &root())).unwrap();
    fixture.transact(|tx| user::set_end_time(tx, &realm(), uid(1), Some(START.0 + 5_000), &root())).unwrap();
    assert_eq!(fetch("CN=Alice,O=Lab").unwrap().expires_ms, START.0 + 5_000);
    fixture.advance_seconds(5);
    assert_eq!(fetch("CN=Alice,O=Lab").map(drop), inactive);
}

#[test]
fn memberships_apply_from_start_to_expiry() {
    let fixture = VoFixture::new();
    let provenance = Provenance::Administrator;
    let period = MembershipPeriod { starts_ms: START.0 + 10_000, expires_ms: START.0 + 20_000 };
    fixture.transact(|tx| group::add_member(tx, &realm(), uid(1), gid(4), Some(period), provenance, &root())).unwrap();
    for issued in ["/cms", "/cms /cms/prod", "/cms"] {
        assert_eq!(fixture.issued_fqans(&FqanRequest::default()), issued);
        fixture.advance_seconds(10);
    }
}

#[test]
fn user_attributes_are_included() {
    let fixture = VoFixture::new();
    let issue_attributes = || fixture.request_attributes("CN=Alice,O=Lab", &FqanRequest::default()).unwrap();
    let pair = |name: &str, value: &str| (name.to_owned(), value.to_owned());
    assert_eq!(
        issue_attributes().generic_attributes,
        [pair("nickname", &issue_attributes().user_name), pair("nick", "ally")]
    );
    let user_attributes = vec![Attribute { name: "nickname".into(), value: "al".into(), ..Attribute::default() }];
    let patch = UserPatch { attributes: Some(user_attributes), ..UserPatch::default() };
    let realm_record = fixture.0.realm();
    fixture
        .transact(|tx| user::update(tx, &realm_record, uid(1), &patch, None, Provenance::Administrator, &root()))
        .unwrap();
    assert_eq!(
        issue_attributes().generic_attributes,
        [pair("nickname", "al")],
        "an attribute set by an administrator is issued"
    );
}

#[test]
fn attributes_too_large_for_a_handshake_are_omitted_and_counted() {
    let fixture = VoFixture::new();
    let long = "x".repeat(200);
    for n in 10..80 {
        fixture.add_labelled_group(n, &format!("{n}{long}"), Some(1), &[]);
        fixture.join(1, n);
    }
    let many_attributes =
        (0..60).map(|n| Attribute { name: format!("a{n}"), value: "v".repeat(250), ..Attribute::default() });
    let patch = UserPatch { attributes: Some(many_attributes.collect()), ..UserPatch::default() };
    let realm_record = fixture.0.realm();
    fixture
        .transact(|tx| user::update(tx, &realm_record, uid(1), &patch, None, Provenance::Administrator, &root()))
        .unwrap();
    let last = format!("/cms/79{long}");
    let issued = fixture
        .request_attributes("CN=Alice,O=Lab", &FqanRequest { fqans: vec![last.clone()], ..FqanRequest::default() })
        .unwrap();
    assert!(issued.fqans[0].starts_with(&last), "the requested FQAN is kept");
    let bytes: usize = issued.fqans.iter().map(String::len).sum();
    assert!(bytes <= super::attributes::MAX_BYTES && bytes > super::attributes::MAX_BYTES - 300);
    assert_eq!(issued.fqans.len() + issued.generic_attributes.len() + issued.omitted_count, 71 + 61);
}

#[test]
fn names_and_ports_are_unique_in_the_cluster() {
    let fixture = VoFixture::new();
    let other = crate::testing::new_realm("other");
    fixture
        .transact(|tx| crate::realms::realm::create(tx, &other, crate::testing::key_pair(), &[8; 32], &root()))
        .unwrap();
    let create_vo = |realm_id: &RealmId, vo: &str, settings: &VoSettings| {
        fixture.transact(|tx| create(tx, realm_id, &vo_name(vo), settings, &root())).map(drop)
    };
    let settings_with_port = |port| VoSettings::new(HOST, port);
    assert_eq!(create_vo(&other.id, "cms", &settings_with_port(15001)), Err(CreateVoError::AlreadyExists));
    assert_eq!(create_vo(&other.id, "atlas", &settings_with_port(15000)), Err(CreateVoError::PortTaken));
    assert_eq!(
        create_vo(&RealmId::parse("none").unwrap(), "atlas", &settings_with_port(1)),
        Err(CreateVoError::RealmNotFound)
    );
    for (error, settings) in [
        ("host", VoSettings { host: "voms.example.org:15001".into(), ..settings_with_port(1) }),
        ("host", VoSettings { host: "a b".into(), ..settings_with_port(1) }),
        ("host", VoSettings { host: "[::1]".into(), ..settings_with_port(1) }),
        ("port", settings_with_port(0)),
        ("lifetime", VoSettings { max_lifetime_seconds: 0, ..settings_with_port(1) }),
        ("lifetime", VoSettings { max_lifetime_seconds: u32::MAX, ..settings_with_port(1) }),
        ("role label", VoSettings { role_label: String::new(), ..settings_with_port(1) }),
        ("role label", VoSettings { role_label: "wlcg.optional-group".into(), ..settings_with_port(1) }),
    ] {
        let denial = create_vo(&other.id, "atlas", &settings).unwrap_err();
        assert!(matches!(&denial, CreateVoError::InvalidSettings(invalid) if invalid.field == error), "{denial}");
    }
    assert_eq!(
        create_vo(&other.id, "atlas", &VoSettings { host: "VOMS.Example.org".into(), ..settings_with_port(15001) }),
        Ok(())
    );
    let names: Vec<_> =
        fixture.store.with_view(|view| list(view)).unwrap().into_iter().map(|vo| vo.key.1.to_string()).collect();
    assert_eq!(names, ["atlas", "cms"]);
    let stored_vo = fixture.store.with_view(|view| find_by_name(view, &vo_name("atlas"))).unwrap().unwrap();
    assert_eq!((stored_vo.key.0, stored_vo.row.host), (other.id.clone(), HOST.to_owned()));
}

#[test]
fn only_operators_create_vos_and_only_at_the_required_cluster_level() {
    let fixture = VoFixture::new();
    let anonymous = Caller::anonymous(None, "r");
    let denied = fixture.store.run(|tx| create(tx, &realm(), &vo_name("x"), &VoSettings::new(HOST, 1), &anonymous));
    assert!(matches!(denied, Err(StoreError::Denied(_))));

    let world = TestRealm::new();
    let first = ApplyPosition { level: ClusterLevel::FIRST, ..ApplyPosition::default() };
    world.store.kv().write(Batch { writes: vec![first.to_write_op()] }).unwrap();
    let result = world.store.run(|tx| create(tx, &realm(), &vo_name("x"), &VoSettings::new(HOST, 1), &root()));
    assert!(matches!(result, Err(StoreError::LevelTooLow(_))), "{result:?}");
    assert!(
        world
            .store
            .with_view(|view| Ok(list(view)?.is_empty() && find_by_name(view, &vo_name("x"))?.is_none()))
            .unwrap()
    );
}

#[test]
fn record_encoding_is_stable() {
    let vo = Vo {
        host: HOST.into(),
        port: 15000,
        max_lifetime_seconds: 1,
        short_fqans: true,
        role_label: "r".into(),
        optional_label: "o".into(),
        public_member_list: true,
        created_ms: 2,
        modified_ms: 3,
        extendable_proxies: true,
    };
    let signer = VoSigner {
        private_key: vec![1],
        certificates: vec![vec![2], vec![3]],
        created_ms: 4,
        certified_ms: 5,
        replaced_ms: 6,
    };
    let lines = format!("VO: {}\nsigner: {}\n", hex(&vo.encode_to_vec()), hex(&signer.encode_to_vec()));
    compare("records-voms.txt", &lines);
}

proptest! {
    #[test]
    fn any_text_is_a_canonical_fqan_or_rejected(
        text in prop_oneof![".{0,40}", "(/[a-zA-Z._-]{0,4}){0,3}(/Role=|:)?[a-zNUL]{0,4}(/Role=NULL)?(/Capability=NULL)?"],
    ) {
        if let Ok(fqan) = Fqan::parse(&text) {
            let (short, long) = (true, false);
            for formatted in [fqan.to_string(), fqan.format(short), fqan.format(long)] {
                prop_assert_eq!(Fqan::parse(&formatted), Ok(fqan.clone()));
            }
        }
    }
}

#[test]
fn members_are_listed_with_subjects_in_grid_map_form() {
    let fixture = VoFixture::new();
    fixture.add_certificate(1, r"CN=Jana Nov\C3\A1kov\C3\A1,STREET=Dlouh\C3\A1 15/3,ST=Praha\, venkov,C=CZ");
    fixture.add_user(2, "ben");
    fixture.join(2, 5);
    let list_page = |fqan_filter: &str, after, limit| {
        let vo = fixture.vo();
        let fqan_filter = Fqan::parse(fqan_filter).ok();
        fixture.store.with_view(|view| list_members(view, &vo, fqan_filter.as_ref(), after, limit)).unwrap()
    };
    let first = list_page("", None, 1).unwrap();
    assert_eq!(
        first.members[0].subjects,
        [r"/C=CZ/ST=Praha, venkov/street=Dlouh\xC3\xA1 15\/3/CN=Jana Nov\xC3\xA1kov\xC3\xA1", "/O=Lab/CN=Alice"]
    );
    let second = list_page("", first.next, 1).unwrap();
    assert_eq!((second.members[0].user_name.as_str(), second.members[0].subjects.len()), ("ben", 0));
    assert!(list_page("", second.next, 1).unwrap().members.is_empty());
    assert_eq!(list_page("/cms/prod/Role=pilot", None, 9).unwrap().members.len(), 1);
    for unknown_fqan in ["/cms/prod/pilot", "/cms/prod/Role=unknown", "/Role=pilot", "/CMS", "/cms/none", "/atlas"] {
        assert_eq!(list_page(unknown_fqan, None, 9), Err(MemberListError::FqanNotFound), "{unknown_fqan}");
    }
    let mut vo = fixture.vo();
    let list_published = |vo: &StoredRecord<Vos>| {
        fixture.store.with_view(|view| list_published_members(view, vo, None, None, 9)).unwrap().map(drop)
    };
    assert_eq!(list_published(&vo), Err(MemberListError::NotPublished));
    vo.row.public_member_list = true;
    assert_eq!(list_published(&vo), Ok(()));
}

#[test]
fn each_group_is_explained_with_its_scope() {
    let fixture = VoFixture::new();
    for (n, name) in [(7, "with space"), (8, "Role=fake")] {
        fixture.add_labelled_group(n, name, Some(1), &[]);
        fixture.join(1, n);
    }
    fixture.join(1, 6);
    let explained = fixture.store.with_view(|view| explain(view, &fixture.vo(), uid(1))).unwrap();
    let lines: Vec<String> = explained
        .iter()
        .map(|entry| match &entry.fqan {
            Ok((fqan, kind)) => format!("{} {fqan} {kind:?} {}", entry.group, entry.scope),
            Err(reason) => format!("{} {reason:?}", entry.group),
        })
        .collect();
    assert_eq!(
        lines,
        [
            "cms /cms Compulsory wlcg.groups",
            "cms/ALARM /cms/ALARM Optional wlcg.groups:/cms/ALARM",
            "cms/Role=fake InvalidCharacter",
            "cms/VO-Admin /cms/Role=VO-Admin Role wlcg.groups:/cms/VO-Admin",
            "cms/uscms /cms/uscms Optional wlcg.groups:/cms/uscms",
            "cms/with space InvalidCharacter",
        ]
    );
}
