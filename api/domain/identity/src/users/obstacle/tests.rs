//! Tests every access blocker against every access method.

use std::collections::BTreeSet;

use raft_store_core::Read as _;

use super::*;
use crate::access::Caller;
use crate::audience::Audience;
use crate::authorize::testing::{ANNA, Flow, WEB};
use crate::client::{ClientPatch, GrantType};
use crate::device::testing::Devices;
use crate::direct::{
    DirectAsk, PresentedCertificate, PresentedPassword, begin_password, redeem_certificate, redeem_password,
};
use crate::exchange::policy::{self, ExchangePolicyFields, Which};
use crate::exchange::{self, PresentedExchange};
use crate::factor::testing::{assertion, device_of, fresh_challenge, give_app, require, sign_in, try_to_add};
use crate::golden::compare;
use crate::group::{self, NewGroup};
use crate::ids::{GroupId, VoName};
use crate::link::{self, LinkKind};
use crate::opaque::TokenHash;
use crate::password::Passwords;
use crate::pending;
use crate::policy::Rule;
use crate::realm::{self, RealmPatch, SettingsPatch};
use crate::rules::{self, Renewal, RulesPatch};
use crate::session::{Amr, SessionSeed};
use crate::signin::testing::{HOME, completed, from, right_hash, tried};
use crate::signin::{NewSession, Progress, Proof, change_password, with_certificate};
use crate::testing::{World, root, vo};
use crate::token::GrantId;
use crate::user::{self, CertificateIdentity, NewCertificate, Provenance, User};
use crate::voms::{self, Asked, VoSettings};

const HOUR: std::time::Duration = std::time::Duration::from_secs(3600);
const PROVED: Proof = Proof { verified: true, rehash: None };

/// A realm with the user Anna, who has a password and a certificate and is in the VO `cms`. The client `web` may use
/// every grant, and `other` may exchange its tokens.
struct Scene {
    devices: Devices,
    certificate: CertificateIdentity,
    vo: VoName,
}

impl Scene {
    fn new() -> Self {
        let certificate = CertificateIdentity::from_names("CN=Anna,O=Lab", "CN=CA").unwrap();
        let scene = Self { devices: Devices::new(), certificate, vo: VoName::parse("cms").unwrap() };
        let world = scene.world();
        for client in ["web", "other"] {
            let grants = GrantType::ALL.iter().filter(|grant| **grant != GrantType::Implicit);
            let grant_types = Some(grants.map(|grant| grant.name().to_owned()).collect());
            scene.flow().patch(client, &ClientPatch { grant_types, ..ClientPatch::default() });
        }
        let (rule, description) = (Rule::Permit, String::new());
        let any =
            ExchangePolicyFields { description, rule, origin: Which::Any, destination: Which::Any, scopes: Vec::new() };
        world.decided(|tx| policy::create(tx, &vo(), &any, &root())).unwrap();
        let new = NewCertificate { identity: scene.certificate.clone(), label: String::new(), primary: false };
        let by = Provenance::Administrator;
        world.decided(|tx| user::add_certificate(tx, &vo(), ANNA, &new, by, &root())).unwrap();
        let group = NewGroup { id: GroupId([1; 16]), name: "cms".into(), ..NewGroup::default() };
        world.decided(|tx| group::create(tx, &vo(), &group, &root())).unwrap();
        world.decided(|tx| group::add_member(tx, &vo(), ANNA, group.id, None, by, &root())).unwrap();
        let settings = VoSettings::at("voms.example.org", 15000);
        world.decided(|tx| voms::create(tx, &vo(), &scene.vo, &settings, &root())).unwrap();
        // Setting the password terminates her existing session.
        world.decided(|tx| crate::password::set(tx, &vo(), ANNA, &right_hash(), &root())).unwrap();
        scene.flow().sign_in(ANNA);
        scene
    }

    fn flow(&self) -> &Flow {
        &self.devices.flow
    }

    fn world(&self) -> &World {
        &self.flow().world
    }

    /// Makes a blocker apply to Anna, without revoking anything that she has.
    fn put(&self, obstacle: Obstacle) {
        let at = (vo(), ANNA);
        let person = |change: &dyn Fn(&mut User)| {
            let mut row = self.world().store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().row;
            change(&mut row);
            self.world().commit(|tx| tx.put::<Users>(at.clone(), row.clone()).unwrap().unwrap());
        };
        match obstacle {
            Obstacle::Suspended => person(&|row| row.status = Status::Suspended.stored()),
            Obstacle::Ended => person(&|row| row.end_time_ms = 1),
            Obstacle::Unconfirmed => person(&|row| {
                row.managed = Some(Box::new(user::Managed { manager: "gone".into(), ..user::Managed::default() }));
            }),
            Obstacle::TemporaryPassword => self.world().commit(|tx| {
                let row = tx.get::<Passwords>(&at).unwrap().unwrap().row;
                tx.put::<Passwords>(at.clone(), crate::password::Password { temporary: true, ..row }).unwrap().unwrap();
            }),
            Obstacle::FactorNotShown => drop(give_app(self.world(), ANNA, Some(&self.flow().session.get()))),
            Obstacle::FactorMissing => require(self.world(), "everybody", "").unwrap(),
            Obstacle::RulesUnsigned => {
                let url = Some("https://vo.example.org/rules".to_owned());
                let patch = RulesPatch { url, renewal: Renewal::AtOnce, ..RulesPatch::default() };
                self.world().decided(|tx| rules::set(tx, &vo(), &patch, &root())).unwrap();
            }
            Obstacle::ProfileIncomplete => {
                let profile_fields = Some("affiliation=mandatory".to_owned());
                let settings = SettingsPatch { profile_fields, ..SettingsPatch::default() };
                let patch = RealmPatch { settings, ..RealmPatch::default() };
                self.world().decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
            }
        }
    }

    /// Issues an access token for Anna to `web`.
    fn access_token(&self) -> String {
        let permit = self.flow().redeem(&self.flow().code(WEB)).unwrap().permit;
        self.flow().access_token(&permit)
    }

    fn new_session(&self, amr: Amr) -> NewSession {
        let hash = TokenHash::of(&self.flow().draw::<8>());
        let seed = SessionSeed { hash, amr: vec![amr], address: None, user_agent: String::new() };
        NewSession { seed, old: None, device: [0; 16], going: String::new() }
    }

    /// Gives Anna what she needs for an access method. The returned closure tells whether she gets access.
    #[expect(clippy::too_many_lines, reason = "a few lines for each way")]
    fn prepare(&self, way: Way) -> Box<dyn Fn() -> bool + '_> {
        let (flow, world) = (self.flow(), self.world());
        let ask = DirectAsk {
            scopes: None,
            audience: Box::leak(Box::new(Audience::default())),
            expires_in: None,
            grant: GrantId([3; 16]),
            secret: &[4; 32],
        };
        match way {
            Way::Password => Box::new(|| {
                let attempt = tried(world, "anna", HOME, None).unwrap();
                matches!(completed(world, &attempt, true, None), Ok(Progress::SignedIn(_)))
            }),
            Way::Certificate => Box::new(move || {
                let (realm, new) = (world.realm(), self.new_session(Amr::Certificate));
                let done = world.decided(|tx| {
                    with_certificate(tx, &realm, &self.certificate, &new, None, &Caller::anonymous(None, ""))
                });
                matches!(done, Ok(Progress::SignedIn(_)))
            }),
            Way::Provider => Box::new(move || {
                let (realm, new) = (world.realm(), self.new_session(Amr::External));
                let (by, nobody) = (crate::ManagerId::parse("lab").unwrap(), Caller::anonymous(None, ""));
                let done = world.decided(|tx| {
                    let anna = user::get(tx, &vo(), ANNA)?.unwrap();
                    crate::signin::with_provider(tx, &realm, (anna, &by), &new, None, &nobody)
                });
                matches!(done, Ok(Progress::SignedIn(_)))
            }),
            Way::Passkey => {
                let mut passkey = device_of(ANNA, woad_test_authenticator::Algorithm::Es256);
                try_to_add(world, ANNA, passkey.create(&fresh_challenge(world)), None).unwrap();
                let answer = assertion(world, &mut passkey);
                Box::new(move || matches!(sign_in(world, &answer), Ok(Progress::SignedIn(_))))
            }
            Way::PendingSignIn => {
                self.put(Obstacle::TemporaryPassword);
                let token = TokenHash::of(b"pending");
                let row = pending::PendingSignIn {
                    user: ANNA.0.to_vec(),
                    evidence: vec![crate::session::Evidence::new(Amr::Password, crate::testing::START)],
                    ..pending::PendingSignIn::default()
                };
                world.commit(|tx| pending::begin(tx, &vo(), token, row.clone()).unwrap());
                Box::new(move || world.store.look(|view| pending::look(view, &vo(), &token)).unwrap().is_ok())
            }
            Way::OneTimeLink => {
                let (token, kind) = (TokenHash::of(b"link"), LinkKind::SetPassword);
                world.decided(|tx| link::create(tx, &vo(), ANNA, kind, (token, HOUR), &root())).unwrap();
                Box::new(move || world.store.look(|view| link::look(view, &vo(), &token)).unwrap().is_ok())
            }
            Way::PasswordChange => {
                let session = world.store.look(|view| Ok(flow.live(view))).unwrap().unwrap();
                let anna = Caller::session(&session, None, "r");
                Box::new(move || {
                    let attempt = tried(world, "anna", HOME, None).unwrap();
                    let (realm, new) = (world.realm(), right_hash());
                    world.decided(|tx| change_password(tx, &realm, &attempt, &PROVED, &new, &anna)).is_ok()
                })
            }
            Way::PasswordGrant => Box::new(move || {
                let (realm, client) = (world.realm(), flow.client("web"));
                let attempt = world.decided(|tx| begin_password(tx, &realm, &client, "anna", &from(HOME))).unwrap();
                let presented = PresentedPassword { attempt: &attempt, proof: &PROVED, ask };
                world.decided(|tx| redeem_password(tx, &realm, &client, &presented)).is_ok()
            }),
            Way::CertificateGrant => Box::new(move || {
                let (realm, client) = (world.realm(), flow.client("web"));
                let ends = world.store.look(|view| Ok(view.now())).unwrap().plus_ms(600_000);
                let presented = PresentedCertificate { certificate: &self.certificate, ends, held: None, ask };
                world.decided(|tx| redeem_certificate(tx, &realm, &client, &presented)).is_ok()
            }),
            Way::Session => Box::new(|| world.store.look(|view| Ok(flow.live(view))).unwrap().is_some()),
            Way::AuthorizationCode => {
                let code = flow.code(WEB);
                Box::new(move || flow.redeem(&code).is_ok())
            }
            Way::DeviceCode => {
                let asked = self.devices.approved("web");
                Box::new(move || self.devices.poll("web", &asked).is_ok())
            }
            Way::AccessToken => {
                let token = self.access_token();
                Box::new(move || world.active(&token))
            }
            Way::RefreshToken => {
                let token = flow.refresh_token("web");
                Box::new(move || flow.refresh("web", &token).is_ok())
            }
            Way::TokenExchange => {
                let token = self.access_token();
                Box::new(move || {
                    let presented = PresentedExchange {
                        subject_token: &token,
                        actor_token: None,
                        scopes: None,
                        lasting: false,
                        audience: ask.audience,
                        expires_in: None,
                        grant: GrantId([6; 16]),
                        secret: &[5; 32],
                    };
                    let (realm, client) = (world.realm(), flow.client("other"));
                    world.decided(|tx| exchange::redeem(tx, &realm, &world.keys, &client, &presented)).is_ok()
                })
            }
            Way::VomsProxy => Box::new(|| {
                let told = world.store.look(|view| {
                    let vo = voms::get(view, &vo(), &self.vo)?.unwrap();
                    voms::attributes(view, &vo, &self.certificate, &Asked::default())
                });
                told.unwrap().is_ok()
            }),
            Way::VoMembers => Box::new(|| {
                let listed = world.store.look(|view| {
                    let vo = voms::get(view, &vo(), &self.vo)?.unwrap();
                    voms::members(view, &vo, None, None, 10)
                });
                listed.unwrap().unwrap().members.iter().any(|member| member.user == ANNA)
            }),
        }
    }
}

#[test]
fn each_obstacle_stops_its_own_ways_and_no_other() {
    for way in Way::ALL.iter().copied() {
        let open = Scene::new();
        assert!(open.prepare(way)(), "{}", way.name());
        for obstacle in Obstacle::ALL.iter().copied() {
            let scene = Scene::new();
            let gets_through = scene.prepare(way);
            scene.put(obstacle);
            assert_eq!(gets_through(), !obstacle.stops(way), "{obstacle}: {}", way.name());
        }
    }
}

/// A system test iterates over these names.
#[test]
fn every_way_has_a_name_of_its_own() {
    let names: Vec<_> = Way::ALL.iter().map(|way| way.name()).collect();
    assert_eq!(names.iter().collect::<BTreeSet<_>>().len(), names.len());
    compare("ways.txt", &format!("{}\n", names.join("\n")));
}
