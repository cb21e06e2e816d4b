//! Tests every access blocker against every access method.

use std::collections::BTreeSet;

use raft_store_core::Read as _;

use super::*;
use crate::access::Caller;
use crate::authentication::factor::testing::{
    enrol_app, fresh_challenge, new_authenticator, require_mfa, sign_challenge, sign_in, try_add_passkey,
};
use crate::authentication::hook::{self, HookAnswers, HookSecret, HookSettings};
use crate::authentication::password::Passwords;
use crate::authentication::password_reset_link::{self, LinkKind};
use crate::authentication::required_action;
use crate::authentication::session::{Amr, SessionParams};
use crate::authentication::sign_in_rule::{self, RuleDefinition};
use crate::authentication::signin::testing::{
    HOME_IP, begin_attempt, caller_from, complete_attempt, correct_password_hash,
};
use crate::authentication::signin::{NewSession, PasswordProof, SignInProgress, change_password, with_certificate};
use crate::clients::client::{ClientPatch, GrantType};
use crate::golden::compare;
use crate::ids::{GroupId, VoName};
use crate::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY};
use crate::protocols::oauth::device::testing::DeviceFixture;
use crate::protocols::oauth::direct::{
    DirectGrantRequest, PresentedCertificate, PresentedPassword, begin_password_attempt, redeem_certificate,
    redeem_password,
};
use crate::protocols::oauth::exchange::policy::{self, ClientSelector, ExchangePolicyFields};
use crate::protocols::oauth::exchange::{self, PresentedExchange};
use crate::protocols::voms::{self, FqanRequest, VoSettings};
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{TestRealm, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::scope_policy::PolicyRule;
use crate::tokens::token::GrantId;
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, CertificateIdentity, NewCertificate, Provenance, User};

const HOUR: std::time::Duration = std::time::Duration::from_secs(3600);
const VERIFIED_PROOF: PasswordProof = PasswordProof { verified: true, rehash: None };

/// A realm with the user Anna, who has a password and a certificate and is in the VO `cms`. The client `web` may use
/// every grant, and `other` may exchange its tokens.
struct Fixture {
    device_flow: DeviceFixture,
    certificate: CertificateIdentity,
    vo: VoName,
}

impl Fixture {
    fn new() -> Self {
        let certificate = CertificateIdentity::from_names("CN=Anna,O=Lab", "CN=CA").unwrap();
        let fixture = Self { device_flow: DeviceFixture::new(), certificate, vo: VoName::parse("cms").unwrap() };
        let world = fixture.test_realm();
        for client in ["web", "other"] {
            let grants = GrantType::ALL.iter().filter(|grant| **grant != GrantType::Implicit);
            let grant_types = Some(grants.map(|grant| grant.name().to_owned()).collect());
            fixture.flow().patch_client(client, &ClientPatch { grant_types, ..ClientPatch::default() });
        }
        let rule = PolicyRule::Permit;
        let description = String::new();
        let permissive_policy = ExchangePolicyFields {
            description,
            rule,
            origin: ClientSelector::Any,
            destination: ClientSelector::Any,
            scopes: Vec::new(),
        };
        world.transact(|tx| policy::create(tx, &vo(), &permissive_policy, &root())).unwrap();
        let new = NewCertificate { identity: fixture.certificate.clone(), label: String::new(), primary: false };
        let provenance = Provenance::Administrator;
        world.transact(|tx| user::add_certificate(tx, &vo(), ANNA, &new, provenance, &root())).unwrap();
        let group = NewGroup { id: GroupId([1; 16]), name: "cms".into(), ..NewGroup::default() };
        world.transact(|tx| group::create(tx, &vo(), &group, &root())).unwrap();
        world.transact(|tx| group::add_member(tx, &vo(), ANNA, group.id, None, provenance, &root())).unwrap();
        let settings = VoSettings::new("voms.example.org", 15000);
        world.transact(|tx| voms::create(tx, &vo(), &fixture.vo, &settings, &root())).unwrap();
        // Setting the password terminates her existing session.
        world
            .transact(|tx| crate::authentication::password::set(tx, &vo(), ANNA, &correct_password_hash(), &root()))
            .unwrap();
        fixture.flow().sign_in(ANNA);
        fixture
    }

    fn flow(&self) -> &FlowFixture {
        &self.device_flow.flow
    }

    fn test_realm(&self) -> &TestRealm {
        &self.flow().fixture
    }

    /// Makes a blocker apply to Anna, without revoking anything that she has.
    fn add_blocker(&self, blocker: AccessBlocker) {
        let user_key = (vo(), ANNA);
        let update_user = |change: &dyn Fn(&mut User)| {
            let mut row = self.test_realm().store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().row;
            change(&mut row);
            self.test_realm().commit(|tx| tx.put::<Users>(user_key.clone(), row.clone()).unwrap().unwrap());
        };
        match blocker {
            AccessBlocker::Suspended => update_user(&|row| row.status = UserStatus::Suspended.to_stored()),
            AccessBlocker::Expired => update_user(&|row| row.end_time_ms = 1),
            AccessBlocker::Unconfirmed => update_user(&|row| {
                row.managed =
                    Some(Box::new(user::SourceLink { source_id: "gone".into(), ..user::SourceLink::default() }));
            }),
            AccessBlocker::TemporaryPassword => self.test_realm().commit(|tx| {
                let row = tx.get::<Passwords>(&user_key).unwrap().unwrap().row;
                tx.put::<Passwords>(
                    user_key.clone(),
                    crate::authentication::password::PasswordRecord { temporary: true, ..row },
                )
                .unwrap()
                .unwrap();
            }),
            AccessBlocker::FactorNotVerified => {
                drop(enrol_app(self.test_realm(), ANNA, Some(&self.flow().session.get())));
            }
            AccessBlocker::FactorMissing => require_mfa(self.test_realm(), "everybody", "").unwrap(),
            AccessBlocker::AupUnsigned => {
                let url = Some("https://vo.example.org/rules".to_owned());
                let patch = AupPatch { url, renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
                self.test_realm().transact(|tx| aup::set(tx, &vo(), &patch, &root())).unwrap();
            }
            AccessBlocker::HookPending => {
                let settings = HookSettings {
                    point: "sign_in".into(),
                    url: "https://hr.example.org".into(),
                    ..HookSettings::default()
                };
                self.test_realm()
                    .transact(|tx| hook::set(tx, &vo(), "hr", &settings, HookSecret::Generate(&[1; 32]), &root()))
                    .unwrap();
            }
            AccessBlocker::DeniedByRule => {
                let rules = [RuleDefinition {
                    name: "all".into(),
                    condition: "true".into(),
                    action: "deny".into(),
                    message: String::new(),
                }];
                self.test_realm().transact(|tx| sign_in_rule::set(tx, &vo(), None, &rules, &root())).unwrap();
            }
            AccessBlocker::ProfileIncomplete => {
                let profile_fields = Some("affiliation=mandatory".to_owned());
                let settings = SettingsPatch { profile_fields, ..SettingsPatch::default() };
                let patch = RealmPatch { settings, ..RealmPatch::default() };
                self.test_realm().transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
            }
        }
    }

    /// Issues an access token for Anna to `web`.
    fn access_token(&self) -> String {
        let permit = self.flow().redeem(&self.flow().issue_code(WEB_QUERY)).unwrap().permit;
        self.flow().issue_access_token(&permit)
    }

    fn new_session(&self, amr: Amr) -> NewSession {
        let hash = TokenHash::digest(&self.flow().unique_bytes::<8>());
        let seed = SessionParams { hash, amr: vec![amr], ip: None, user_agent: String::new() };
        NewSession {
            params: seed,
            previous_session: None,
            new_device_id: [0; 16],
            client: None,
            return_to: String::new(),
        }
    }

    /// Gives Anna what she needs for an access method. The returned closure tells whether she gets access.
    #[expect(clippy::too_many_lines, reason = "a few lines for each way")]
    fn prepare(&self, method: AccessMethod) -> Box<dyn Fn() -> bool + '_> {
        let flow = self.flow();
        let fixture = self.test_realm();
        let request = DirectGrantRequest {
            scopes: None,
            audience: Box::leak(Box::new(Audience::default())),
            expires_in: None,
            grant_id: GrantId([3; 16]),
            refresh_secret: &[4; 32],
        };
        match method {
            AccessMethod::Password => Box::new(|| {
                let attempt = begin_attempt(fixture, "anna", HOME_IP, None).unwrap();
                matches!(complete_attempt(fixture, &attempt, None), Ok(SignInProgress::SignedIn(_)))
            }),
            AccessMethod::Certificate => Box::new(move || {
                let realm = fixture.realm();
                let new = self.new_session(Amr::Certificate);
                let outcome = fixture.transact(|tx| {
                    with_certificate(tx, &realm, &self.certificate, &new, None, &Caller::anonymous(None, ""))
                });
                matches!(outcome, Ok(SignInProgress::SignedIn(_)))
            }),
            AccessMethod::Provider => Box::new(move || {
                let realm = fixture.realm();
                let new = self.new_session(Amr::External);
                let source_id = crate::SourceId::parse("lab").unwrap();
                let anonymous = Caller::anonymous(None, "");
                let outcome = fixture.transact(|tx| {
                    let anna = user::get(tx, &vo(), ANNA)?.unwrap();
                    let details = crate::authentication::session::UpstreamEvidence::default();
                    let sign_in = crate::authentication::signin::ProviderSignIn {
                        source: &source_id,
                        authenticated_at: None,
                        details,
                    };
                    crate::authentication::signin::with_provider(tx, &realm, anna, &sign_in, &new, None, &anonymous)
                });
                matches!(outcome, Ok(SignInProgress::SignedIn(_)))
            }),
            AccessMethod::Passkey => {
                let mut passkey = new_authenticator(ANNA, woad_test_authenticator::PasskeyAlgorithm::Es256);
                try_add_passkey(fixture, ANNA, passkey.create(&fresh_challenge(fixture)), None).unwrap();
                let response = sign_challenge(fixture, &mut passkey);
                Box::new(move || matches!(sign_in(fixture, &response), Ok(SignInProgress::SignedIn(_))))
            }
            AccessMethod::PendingSignIn => {
                self.add_blocker(AccessBlocker::TemporaryPassword);
                let token = TokenHash::digest(b"pending");
                let row = required_action::PendingSignIn {
                    user: ANNA.0.to_vec(),
                    evidence: vec![crate::authentication::session::AuthenticationEvidence::new(
                        Amr::Password,
                        crate::testing::START,
                    )],
                    ..required_action::PendingSignIn::default()
                };
                fixture.commit(|tx| required_action::create(tx, &vo(), token, row.clone()).unwrap());
                Box::new(move || {
                    fixture.store.with_view(|view| required_action::validate(view, &vo(), &token)).unwrap().is_ok()
                })
            }
            AccessMethod::OneTimeLink => {
                let token = TokenHash::digest(b"link");
                let kind = LinkKind::SetPassword;
                fixture
                    .transact(|tx| password_reset_link::create(tx, &vo(), ANNA, kind, token, HOUR, &root()))
                    .unwrap();
                Box::new(move || {
                    fixture.store.with_view(|view| password_reset_link::validate(view, &vo(), &token)).unwrap().is_ok()
                })
            }
            AccessMethod::PasswordChange => {
                let session = fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().unwrap();
                let anna = Caller::session(&session, None, "r");
                Box::new(move || {
                    let attempt = begin_attempt(fixture, "anna", HOME_IP, None).unwrap();
                    let realm = fixture.realm();
                    let new = correct_password_hash();
                    fixture.transact(|tx| change_password(tx, &realm, &attempt, &VERIFIED_PROOF, &new, &anna)).is_ok()
                })
            }
            AccessMethod::PasswordGrant => Box::new(move || {
                let realm = fixture.realm();
                let client = flow.authenticate_client("web");
                let attempt = fixture
                    .transact(|tx| begin_password_attempt(tx, &realm, &client, "anna", &caller_from(HOME_IP)))
                    .unwrap();
                let presented = PresentedPassword { attempt: &attempt, proof: &VERIFIED_PROOF, request };
                fixture.transact(|tx| redeem_password(tx, &realm, &client, &presented)).is_ok()
            }),
            AccessMethod::CertificateGrant => Box::new(move || {
                let realm = fixture.realm();
                let client = flow.authenticate_client("web");
                let ends = fixture.store.with_view(|view| Ok(view.now())).unwrap().plus_ms(600_000);
                let presented =
                    PresentedCertificate { certificate: &self.certificate, expires_at: ends, fqans: None, request };
                fixture.transact(|tx| redeem_certificate(tx, &realm, &client, &presented)).is_ok()
            }),
            AccessMethod::Session => {
                Box::new(|| fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().is_some())
            }
            AccessMethod::AuthorizationCode => {
                let code = flow.issue_code(WEB_QUERY);
                Box::new(move || flow.redeem(&code).is_ok())
            }
            AccessMethod::DeviceCode => {
                let approved = self.device_flow.request_and_approve("web");
                Box::new(move || self.device_flow.poll("web", &approved).is_ok())
            }
            AccessMethod::AccessToken => {
                let token = self.access_token();
                Box::new(move || fixture.is_active(&token))
            }
            AccessMethod::RefreshToken => {
                let token = flow.issue_refresh_token("web");
                Box::new(move || flow.refresh("web", &token).is_ok())
            }
            AccessMethod::TokenExchange => {
                let token = self.access_token();
                Box::new(move || {
                    let presented = PresentedExchange {
                        subject_token: &token,
                        actor_token: None,
                        scopes: None,
                        wants_refresh_token: false,
                        audience: request.audience,
                        expires_in: None,
                        grant_id: GrantId([6; 16]),
                        refresh_secret: &[5; 32],
                    };
                    let realm = fixture.realm();
                    let client = flow.authenticate_client("other");
                    fixture.transact(|tx| exchange::redeem(tx, &realm, &fixture.keys, &client, &presented)).is_ok()
                })
            }
            AccessMethod::VomsProxy => Box::new(|| {
                let result = fixture.store.with_view(|view| {
                    let vo = voms::get(view, &vo(), &self.vo)?.unwrap();
                    let resolved = voms::resolve_attributes(view, &vo, &self.certificate, &FqanRequest::default())?;
                    let query =
                        voms::find_pending_hooks(view, &vo, &self.certificate, &resolved, &HookAnswers::default())?;
                    Ok(resolved.is_ok() && query.is_none())
                });
                result.unwrap()
            }),
            AccessMethod::VoMembers => Box::new(|| {
                let listed = fixture.store.with_view(|view| {
                    let vo = voms::get(view, &vo(), &self.vo)?.unwrap();
                    voms::list_members(view, &vo, None, None, 10)
                });
                listed.unwrap().unwrap().members.iter().any(|member| member.user == ANNA)
            }),
        }
    }
}

#[test]
fn each_blocker_blocks_exactly_its_access_methods() {
    for method in AccessMethod::ALL.iter().copied() {
        let open = Fixture::new();
        assert!(open.prepare(method)(), "{}", method.name());
        for blocker in AccessBlocker::ALL.iter().copied() {
            let fixture = Fixture::new();
            let gets_through = fixture.prepare(method);
            fixture.add_blocker(blocker);
            assert_eq!(gets_through(), !blocker.blocks(method), "{blocker}: {}", method.name());
        }
    }
}

/// A system test iterates over these names.
#[test]
fn every_access_method_has_a_unique_name() {
    let names: Vec<_> = AccessMethod::ALL.iter().map(|method| method.name()).collect();
    assert_eq!(names.iter().collect::<BTreeSet<_>>().len(), names.len());
    compare("ways.txt", &format!("{}\n", names.join("\n")));
}
