//! Table-driven tests of which attributes each user gets.

use proptest::prelude::*;
use prost::Message as _;
use raft_store_core::apply::Position;
use raft_store_core::{Batch, Kv as _, Level, StoreError, Stored};

use super::*;
use crate::access::Caller;
use crate::golden::{compare, hex};
use crate::group::{self, NewGroup, Span};
use crate::testing::{START, World, root, vo as realm};
use crate::token::Profile;
use crate::token::scene::{Scene, gid, uid};
use crate::user::{self, Attribute, CertificateIdentity, Label, NewCertificate, Provenance, UserPatch};

const HOST: &str = "voms.example.org";

pub(super) fn name(text: &str) -> VoName {
    VoName::parse(text).unwrap()
}

/// A realm with the VO `cms` and the groups of [`Scene::plain`]. Alice is in `cms`, and in the optional groups
/// `cms/uscms` and `cms/ALARM`. Also under `cms` are `prod` (4) with the role `pilot` (5), and the role `VO-Admin` (6).
pub(super) struct VoScene(Scene);

impl std::ops::Deref for VoScene {
    type Target = Scene;
    fn deref(&self) -> &Scene {
        &self.0
    }
}

impl VoScene {
    pub(super) fn new() -> Self {
        Self::of(Profile::Iam)
    }

    pub(super) fn of(profile: Profile) -> Self {
        let mut of = crate::testing::new_realm("vo");
        of.settings.default_profile = profile;
        let scene = Self(Scene::new(&of, "openid wlcg.groups"));
        scene.decided(|tx| create(tx, &realm(), &name("cms"), &VoSettings::at(HOST, 15000), &root())).unwrap();
        scene.labelled(4, "prod", Some(1), &[]);
        scene.labelled(5, "pilot", Some(4), &["voms.role"]);
        scene.labelled(6, "VO-Admin", Some(1), &["voms.role", "wlcg.optional-group"]);
        scene.certificate(1, "CN=Alice,O=Lab");
        scene
    }

    pub(super) fn labelled(&self, n: u8, name: &str, parent: Option<u8>, labels: &[&str]) {
        let label = |name: &&str| Label { name: (*name).to_owned(), ..Label::default() };
        let (name, parent) = (name.to_owned(), parent.map(gid));
        let new =
            NewGroup { id: gid(n), name, parent, labels: labels.iter().map(label).collect(), ..NewGroup::default() };
        self.decided(|tx| group::create(tx, &realm(), &new, &root())).unwrap();
    }

    pub(super) fn certificate(&self, user: u8, subject: &str) {
        let identity = CertificateIdentity::from_names(subject, "CN=CA").unwrap();
        let new = NewCertificate { identity, label: String::new(), primary: false };
        let by = Provenance::Administrator;
        self.decided(|tx| user::add_certificate(tx, &realm(), uid(user), &new, by, &root())).unwrap();
    }

    pub(super) fn vo(&self) -> Stored<Vos> {
        self.store.look(|view| get(view, &realm(), &name("cms"))).unwrap().unwrap()
    }

    pub(super) fn ask(&self, subject: &str, asked: &Asked) -> Result<Attributes, Refused> {
        let (vo, holder) = (self.vo(), CertificateIdentity::from_names(subject, "CN=CA").unwrap());
        self.store.look(|view| attributes(view, &vo, &holder, asked)).unwrap()
    }

    /// Returns Alice's FQANs in the short form on one line, or the denial message.
    fn told(&self, fqans: &str, all: bool, order: &str) -> String {
        let split = |text: &str| text.split_whitespace().map(str::to_owned).collect();
        match self.ask("CN=Alice,O=Lab", &Asked { fqans: split(fqans), all, order: split(order), held: None }) {
            Ok(told) => told.fqans.join(" ").replace("/Role=NULL", "").replace("/Capability=NULL", ""),
            Err(refused) => refused.to_string(),
        }
    }
}

#[test]
fn what_was_asked_for_comes_first_and_compulsory_groups_always() {
    let scene = VoScene::new();
    for group in [5, 6] {
        scene.join(1, group);
    }
    for (fqans, all, order, told) in [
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
        assert_eq!(scene.told(fqans, all, order), told, "{fqans} all={all} order={order}");
    }
}

#[test]
fn what_is_not_theirs_fails_the_whole_request() {
    let scene = VoScene::new();
    scene.labelled(7, "atlas", None, &[]);
    scene.join(1, 7);
    scene.labelled(8, "Role=fake", Some(1), &[]);
    scene.join(1, 8);
    scene.join(1, 4);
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
        let asked = Asked { fqans: vec!["/cms".into(), text.to_owned()], ..Asked::default() };
        let refused = scene.ask("CN=Alice,O=Lab", &asked);
        assert_eq!(refused, Err(Refused::NotTheirs(text.to_owned())), "{text}");
    }
    assert_eq!(scene.told("", true, ""), "/cms /cms/prod /cms/ALARM /cms/uscms");
}

#[test]
fn a_role_is_not_given_under_the_name_of_its_group() {
    let scene = VoScene::new();
    scene.join(1, 5);
    assert_eq!(
        scene.told("/cms/prod/pilot", false, ""),
        "User is not authorized to request attribute '/cms/prod/pilot' or attribute does not exist."
    );
}

#[test]
fn fqans_are_long_unless_the_vo_wants_them_short() {
    let scene = VoScene::new();
    scene.join(1, 5);
    let asked = Asked { fqans: vec!["/cms/prod/Role=pilot".into()], ..Asked::default() };
    let told = scene.ask("CN=Alice,O=Lab", &asked).unwrap().fqans;
    let long = [
        "/cms/prod/Role=pilot/Capability=NULL",
        "/cms/Role=NULL/Capability=NULL",
        "/cms/prod/Role=NULL/Capability=NULL",
    ];
    assert_eq!(told, long);
    let mut vo = scene.vo();
    vo.row.short_fqans = true;
    let alice = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=CA").unwrap();
    let told = scene.store.look(|view| attributes(view, &vo, &alice, &asked)).unwrap().unwrap().fqans;
    assert_eq!(told, ["/cms/prod/Role=pilot", "/cms", "/cms/prod"]);
}

#[test]
fn a_proxy_gets_nothing_that_it_does_not_have_yet() {
    let scene = VoScene::new();
    scene.join(1, 5);
    let alice = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=CA").unwrap();
    let ask = |extendable, held: &[&str], fqans: &[&str], order: &[&str]| {
        let mut vo = scene.vo();
        vo.row.short_fqans = true;
        vo.row.extendable_proxies = extendable;
        let texts = |list: &[&str]| list.iter().map(|text| (*text).to_owned()).collect();
        let held = Some(held.iter().map(|text| Fqan::parse(text).unwrap()).collect());
        let asked = Asked { fqans: texts(fqans), order: texts(order), held, all: false };
        let told = scene.store.look(|view| attributes(view, &vo, &alice, &asked)).unwrap();
        told.map(|told| (told.fqans.join(" "), told.left_out, told.in_order))
    };
    let told = |fqans: &str, left_out, in_order| Ok((fqans.to_owned(), left_out, in_order));
    let long = "/cms/prod/Role=pilot/Capability=NULL";
    let pilot = "/cms/prod/Role=pilot";
    assert_eq!(ask(false, &["/cms", "/cms/prod"], &[], &[]), told("/cms /cms/prod", 0, true));
    assert_eq!(ask(false, &["/cms/Role=NULL/Capability=NULL"], &[], &[]), told("/cms", 1, true));
    assert_eq!(ask(false, &["/cms"], &[pilot], &[pilot]), told("/cms", 2, false));
    assert_eq!(ask(false, &["/cms", long], &[pilot], &[pilot]), told("/cms/prod/Role=pilot /cms", 1, true));
    assert_eq!(ask(false, &["/cms", "/cms/uscms"], &["/cms/uscms"], &[]), told("/cms/uscms /cms", 1, true));
    // An FQAN that the proxy contains, but that the user has lost, is not issued again.
    let lost = "/cms/Role=VO-Admin";
    assert_eq!(ask(false, &["/cms", lost], &[lost], &[]), Err(Refused::NotTheirs(lost.to_owned())));
    assert_eq!(ask(false, &[lost], &[], &[]), Err(Refused::NotInProxy));
    assert_eq!(ask(false, &[], &[pilot], &[]), Err(Refused::NotInProxy));
    assert_eq!(ask(true, &["/cms"], &[pilot], &[pilot]), told("/cms/prod/Role=pilot /cms /cms/prod", 0, true));
}

#[test]
fn strangers_and_those_who_may_not_act_are_refused_in_words_that_clients_know() {
    let scene = VoScene::new();
    scene.person(2, "ben");
    scene.certificate(2, "CN=Ben");
    let ask = |subject: &str| scene.ask(subject, &Asked::default()).map_err(|refused| refused.to_string());
    let unknown = |subject: &str| Err(format!("User unknown to this VO: '{subject}' (issued by 'CN=CA')"));
    assert_eq!(ask("CN=Nobody").map(drop), unknown("CN=Nobody"));
    assert_eq!(ask("CN=Ben").map(drop), unknown("CN=Ben"), "in the realm, but not in the VO");
    let other = CertificateIdentity::from_names("CN=Alice,O=Lab", "CN=Other CA").unwrap();
    let refused = scene.store.look(|view| attributes(view, &scene.vo(), &other, &Asked::default())).unwrap();
    assert!(matches!(refused, Err(Refused::Unknown { .. })), "a subject counts with its issuer alone");

    let inactive = Err("User 'CN=Alice,O=Lab, CN=CA' is not active.".to_owned());
    scene.decided(|tx| user::set_status(tx, &realm(), uid(1), false, &root())).unwrap();
    assert_eq!(ask("CN=Alice,O=Lab").map(drop), inactive);
    scene.decided(|tx| user::set_status(tx, &realm(), uid(1), true, &root())).unwrap();
    scene.decided(|tx| user::set_end_time(tx, &realm(), uid(1), Some(START.0 + 5_000), &root())).unwrap();
    assert_eq!(ask("CN=Alice,O=Lab").unwrap().ends_ms, START.0 + 5_000);
    scene.pass(5);
    assert_eq!(ask("CN=Alice,O=Lab").map(drop), inactive);
}

#[test]
fn memberships_count_from_their_beginning_to_their_end() {
    let scene = VoScene::new();
    let by = Provenance::Administrator;
    let span = Span { starts_ms: START.0 + 10_000, ends_ms: START.0 + 20_000 };
    scene.decided(|tx| group::add_member(tx, &realm(), uid(1), gid(4), Some(span), by, &root())).unwrap();
    for told in ["/cms", "/cms /cms/prod", "/cms"] {
        assert_eq!(scene.told("", false, ""), told);
        scene.pass(10);
    }
}

#[test]
fn attributes_of_the_person_go_along() {
    let scene = VoScene::new();
    let told = || scene.ask("CN=Alice,O=Lab", &Asked::default()).unwrap();
    let pair = |name: &str, value: &str| (name.to_owned(), value.to_owned());
    assert_eq!(told().generic, [pair("nickname", &told().user_name), pair("nick", "ally")]);
    let own = vec![Attribute { name: "nickname".into(), value: "al".into(), ..Attribute::default() }];
    let patch = UserPatch { attributes: Some(own), ..UserPatch::default() };
    let of = scene.0.realm();
    scene.decided(|tx| user::update(tx, &of, uid(1), &patch, None, Provenance::Administrator, &root())).unwrap();
    assert_eq!(told().generic, [pair("nickname", "al")], "an administrator's word counts");
}

#[test]
fn too_much_for_a_handshake_is_left_out_and_counted() {
    let scene = VoScene::new();
    let long = "x".repeat(200);
    for n in 10..80 {
        scene.labelled(n, &format!("{n}{long}"), Some(1), &[]);
        scene.join(1, n);
    }
    let many = (0..60).map(|n| Attribute { name: format!("a{n}"), value: "v".repeat(250), ..Attribute::default() });
    let patch = UserPatch { attributes: Some(many.collect()), ..UserPatch::default() };
    let of = scene.0.realm();
    scene.decided(|tx| user::update(tx, &of, uid(1), &patch, None, Provenance::Administrator, &root())).unwrap();
    let last = format!("/cms/79{long}");
    let told = scene.ask("CN=Alice,O=Lab", &Asked { fqans: vec![last.clone()], ..Asked::default() }).unwrap();
    assert!(told.fqans[0].starts_with(&last), "what was asked for stays");
    let bytes: usize = told.fqans.iter().map(String::len).sum();
    assert!(bytes <= super::attributes::MAX_BYTES && bytes > super::attributes::MAX_BYTES - 300);
    assert_eq!(told.fqans.len() + told.generic.len() + told.left_out, 71 + 61);
}

#[test]
fn names_and_ports_are_unique_in_the_cluster() {
    let scene = VoScene::new();
    let other = crate::testing::new_realm("other");
    scene.decided(|tx| crate::realm::create(tx, &other, crate::testing::key_pair(), &[8; 32], &root())).unwrap();
    let make = |of: &RealmId, vo: &str, settings: &VoSettings| {
        scene.decided(|tx| create(tx, of, &name(vo), settings, &root())).map(drop)
    };
    let at = |port| VoSettings::at(HOST, port);
    assert_eq!(make(&other.id, "cms", &at(15001)), Err(CreateVoError::Exists));
    assert_eq!(make(&other.id, "atlas", &at(15000)), Err(CreateVoError::PortTaken));
    assert_eq!(make(&RealmId::parse("none").unwrap(), "atlas", &at(1)), Err(CreateVoError::NoSuchRealm));
    for (fault, settings) in [
        ("host", VoSettings { host: "voms.example.org:15001".into(), ..at(1) }),
        ("host", VoSettings { host: "a b".into(), ..at(1) }),
        ("host", VoSettings { host: "[::1]".into(), ..at(1) }),
        ("port", at(0)),
        ("lifetime", VoSettings { longest_seconds: 0, ..at(1) }),
        ("lifetime", VoSettings { longest_seconds: u32::MAX, ..at(1) }),
        ("role label", VoSettings { role_label: String::new(), ..at(1) }),
        ("role label", VoSettings { role_label: "wlcg.optional-group".into(), ..at(1) }),
    ] {
        let refused = make(&other.id, "atlas", &settings).unwrap_err();
        assert!(matches!(&refused, CreateVoError::Settings(invalid) if invalid.field == fault), "{refused}");
    }
    assert_eq!(make(&other.id, "atlas", &VoSettings { host: "VOMS.Example.org".into(), ..at(15001) }), Ok(()));
    let names: Vec<_> =
        scene.store.look(|view| list(view)).unwrap().into_iter().map(|vo| vo.key.1.to_string()).collect();
    assert_eq!(names, ["atlas", "cms"]);
    let found = scene.store.look(|view| by_name(view, &name("atlas"))).unwrap().unwrap();
    assert_eq!((found.key.0, found.row.host), (other.id.clone(), HOST.to_owned()));
}

#[test]
fn only_operators_make_them_and_only_in_a_cluster_that_was_raised() {
    let scene = VoScene::new();
    let nobody = Caller::anonymous(None, "r");
    let denied = scene.store.run(|tx| create(tx, &realm(), &name("x"), &VoSettings::at(HOST, 1), &nobody));
    assert!(matches!(denied, Err(StoreError::Denied(_))));

    let world = World::new();
    let first = Position { level: Level::FIRST, ..Position::default() };
    world.store.kv().write(Batch { writes: vec![first.write()] }).unwrap();
    let done = world.store.run(|tx| create(tx, &realm(), &name("x"), &VoSettings::at(HOST, 1), &root()));
    assert!(matches!(done, Err(StoreError::Level(_))), "{done:?}");
    assert!(world.store.look(|view| Ok(list(view)?.is_empty() && by_name(view, &name("x"))?.is_none())).unwrap());
}

#[test]
fn bytes_of_each_record() {
    let vo = Vo {
        host: HOST.into(),
        port: 15000,
        longest_seconds: 1,
        short_fqans: true,
        role_label: "r".into(),
        optional_label: "o".into(),
        member_list: true,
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
    fn any_text_is_an_fqan_in_one_form_or_refused(
        text in prop_oneof![".{0,40}", "(/[a-zA-Z._-]{0,4}){0,3}(/Role=|:)?[a-zNUL]{0,4}(/Role=NULL)?(/Capability=NULL)?"],
    ) {
        if let Ok(fqan) = Fqan::parse(&text) {
            for spelled in [fqan.to_string(), fqan.spelled(true), fqan.spelled(false)] {
                prop_assert_eq!(Fqan::parse(&spelled), Ok(fqan.clone()));
            }
        }
    }
}

#[test]
fn members_are_listed_with_their_names_as_sites_write_them() {
    let scene = VoScene::new();
    scene.certificate(1, r"CN=Jana Nov\C3\A1kov\C3\A1,STREET=Dlouh\C3\A1 15/3,ST=Praha\, venkov,C=CZ");
    scene.person(2, "ben");
    scene.join(2, 5);
    let page = |of: &str, after, limit| {
        let (vo, of) = (scene.vo(), Fqan::parse(of).ok());
        scene.store.look(|view| members(view, &vo, of.as_ref(), after, limit)).unwrap()
    };
    let first = page("", None, 1).unwrap();
    assert_eq!(
        first.members[0].subjects,
        [r"/C=CZ/ST=Praha, venkov/street=Dlouh\xC3\xA1 15\/3/CN=Jana Nov\xC3\xA1kov\xC3\xA1", "/O=Lab/CN=Alice"]
    );
    let second = page("", first.next, 1).unwrap();
    assert_eq!((second.members[0].user_name.as_str(), second.members[0].subjects.len()), ("ben", 0));
    assert!(page("", second.next, 1).unwrap().members.is_empty());
    assert_eq!(page("/cms/prod/Role=pilot", None, 9).unwrap().members.len(), 1);
    for none in ["/cms/prod/pilot", "/cms/prod/Role=nobody", "/Role=pilot", "/CMS", "/cms/none", "/atlas"] {
        assert_eq!(page(none, None, 9), Err(NoMembers::NoSuchFqan), "{none}");
    }
    let mut vo = scene.vo();
    let list = |vo: &Stored<Vos>| scene.store.look(|view| member_list(view, vo, None, None, 9)).unwrap().map(drop);
    assert_eq!(list(&vo), Err(NoMembers::Closed));
    vo.row.member_list = true;
    assert_eq!(list(&vo), Ok(()));
}

#[test]
fn each_group_is_explained_with_its_scope() {
    let scene = VoScene::new();
    for (n, name) in [(7, "with space"), (8, "Role=fake")] {
        scene.labelled(n, name, Some(1), &[]);
        scene.join(1, n);
    }
    scene.join(1, 6);
    let explained = scene.store.look(|view| explain(view, &scene.vo(), uid(1))).unwrap();
    let lines: Vec<String> = explained
        .iter()
        .map(|one| match &one.fqan {
            Ok((fqan, kind)) => format!("{} {fqan} {kind:?} {}", one.group, one.scope),
            Err(why) => format!("{} {why:?}", one.group),
        })
        .collect();
    assert_eq!(
        lines,
        [
            "cms /cms Compulsory wlcg.groups",
            "cms/ALARM /cms/ALARM Optional wlcg.groups:/cms/ALARM",
            "cms/Role=fake Character",
            "cms/VO-Admin /cms/Role=VO-Admin Role wlcg.groups:/cms/VO-Admin",
            "cms/uscms /cms/uscms Optional wlcg.groups:/cms/uscms",
            "cms/with space Character",
        ]
    );
}
