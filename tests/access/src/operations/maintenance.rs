//! Operations that must change no user's access: keys, VOs, scope definitions, subscriptions, emails and the audit log.

use std::sync::LazyLock;

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use raft_store_core::AuditChain;
use woad_enrolment::email::overrides::{self, EmailTemplateKey};
use woad_events::{EnableSubscriptionRequest, SetSubscriptionRequest, SubscriptionKind};
use woad_identity::events::audit;
use woad_identity::events::outbox::{self, DeliveryOutcome, Outbox};
use woad_identity::protocols::voms::{self, NewSignerKey, SignerFiles, VoSettings, Vos};
use woad_identity::tokens::keys::{self, GeneratedKey, KeyActivation, KeyState, SigningAlg, SigningKeys};
use woad_identity::tokens::realm_scope::{self, NewRealmScope, RealmScopes};
use woad_identity::{Kid, VoName};

use super::Performer::{Administrator, Clock, Operator};
use super::{Call, Operation};
use crate::outcome::{StepResult, rejected};
use crate::world::World;

const VO_HOST: &str = "voms.example.org";

/// Generating this RSA key takes as long as many steps.
static SIGNER_KEY: LazyLock<NewSignerKey> = LazyLock::new(|| NewSignerKey::generate().unwrap());

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("rotate the signing key <now|later>", Operator, 1, |world, call| {
        let key = generate_key(world, SigningAlg::Es256);
        let activation = if call.word(0) == "now" { KeyActivation::Immediate } else { KeyActivation::Delayed };
        world.change(|tx, realm| keys::rotate(tx, &realm.key, &key, activation, &call.caller))
    }),
    Operation::new("import a signing key", Operator, 1, |world, call| {
        let imported = [generate_key(world, SigningAlg::Es256)];
        world.change(|tx, realm| keys::import(tx, &realm.key, &imported, None, &call.caller))
    }),
    Operation::new("revoke a signing key", Operator, 1, |world, call| {
        let (realm, kid) = world.latest::<SigningKeys>(|key| key.state().unwrap() == KeyState::Published)?.key;
        world.change(|tx, _| keys::revoke(tx, &realm, &kid, &call.caller))
    }),
    Operation::new("allow EdDSA", Operator, 1, |world, call| {
        let key = generate_key(world, SigningAlg::EdDsa);
        world.change(|tx, realm| keys::allow_eddsa(tx, &realm.key, &key, &call.caller))
    }),
    Operation::new("create VO <group>", Operator, 1, |world, call| {
        let (name, settings) = (
            VoName::parse(call.word(0)).map_err(rejected)?,
            VoSettings { public_member_list: true, ..VoSettings::new(VO_HOST, 15000) },
        );
        world.change(|tx, realm| voms::create(tx, &realm.key, &name, &settings, &call.caller))
    }),
    Operation::new("import the <first|second> signer for the VO", Operator, 2, |world, call| {
        let (realm, name) = world.latest::<Vos>(|_| true)?.key;
        let files = build_signer(call.word(0));
        world.change(|tx, _| voms::import(tx, &realm, &name, &files, &call.caller))
    }),
    Operation::new("<update|renew|switch|delete> the VO", Operator, 2, |world, call| {
        let (realm, name) = world.latest::<Vos>(|_| true)?.key;
        match call.word(0) {
            "update" => {
                world.change(|tx, _| voms::update(tx, &realm, &name, |vo| vo.short_fqans ^= true, None, &call.caller))
            }
            "renew" => world.change(|tx, _| voms::create_csr(tx, &realm, &name, None, Some(&SIGNER_KEY), &call.caller)),
            "switch" => world.change(|tx, _| voms::switch_signer(tx, &realm, &name, &call.caller)),
            _ => world.change(|tx, _| voms::delete(tx, &realm, &name, None, &call.caller)),
        }
    }),
    Operation::new("define a scope as <open|restricted>", Administrator, 2, |world, call| {
        let new = NewRealmScope {
            value: "files.read".into(),
            description: String::new(),
            restricted: call.word(0) == "restricted",
            default: false,
            path: false,
        };
        world.change(|tx, realm| realm_scope::upsert(tx, &realm.key, &new, &call.caller))
    }),
    Operation::new("delete the scope", Administrator, 1, |world, call| {
        let (realm, id) = world.latest::<RealmScopes>(|_| true)?.key;
        world.change(|tx, _| realm_scope::delete(tx, &realm, id, &call.caller))
    }),
    Operation::new("<create|create|disable|enable|test|delete> the webhook", Administrator, 3, change_webhook),
    Operation::new("<customise|reset> an email template", Administrator, 1, |world, call| {
        let key = EmailTemplateKey::parse(woad_enrolment::email::EmailKind::FactorConfirm.name(), "en").unwrap();
        world.change(|tx, realm| match call.word(0) {
            "reset" => overrides::reset(tx, &realm.key, &key, &call.caller),
            _ => overrides::set(
                tx,
                realm,
                &key,
                &(overrides::load(tx, &realm.key, &key, &call.caller)?.unwrap().source + "\nThanks"),
                &call.caller,
            ),
        })
    }),
    Operation::new("lose the mail server's responses", Clock, 1, |world, _| {
        world.deliver_emails(&DeliveryOutcome::Unknown("timeout".into()))
    }),
    Operation::new("<retry|drop> the last email", Operator, 1, |world, call| {
        let key = world.latest::<Outbox>(|_| true)?.key;
        let act = if call.word(0) == "retry" { outbox::retry } else { outbox::discard };
        world.change(|tx, _| act(tx, &key, &call.caller))
    }),
    Operation::new("<shorten|archive|redact> the audit log", Operator, 1, |world, call| {
        let chain = AuditChain::Realm("vo".into());
        world.commit(|tx, _| match call.word(0) {
            "shorten" => audit::set_retention(tx, &chain, Some(400), &call.caller),
            "archive" => audit::archive::set_age(tx, &chain, Some(86_400), &call.caller),
            _ => audit::erase_event(tx, &chain, 1, &call.caller),
        })
    }),
];

/// Returns a self-signed certificate for the VO's host, with this organisation in its subject.
fn build_signer(organisation: &str) -> SignerFiles {
    let key = include_str!("../../../voms/pki/host.key.pem");
    let mut parameters = rcgen::CertificateParams::new([VO_HOST.to_owned()]).unwrap();
    parameters.distinguished_name.push(rcgen::DnType::OrganizationName, organisation);
    // A signer needs the standard subject key identifier.
    let key_pair = rcgen::KeyPair::from_pem(key).unwrap();
    let key_id = digest(&SHA1_FOR_LEGACY_USE_ONLY, key_pair.public_key_raw());
    parameters.key_identifier_method = rcgen::KeyIdMethod::PreSpecified(key_id.as_ref().to_vec());
    parameters.is_ca = rcgen::IsCa::ExplicitNoCa;
    let certificate = parameters.self_signed(&key_pair).unwrap();
    SignerFiles::from_pem(&certificate.pem(), Some(key)).unwrap()
}

fn generate_key(world: &mut World, algorithm: SigningAlg) -> GeneratedKey {
    keys::generate(algorithm, Kid::from_random(algorithm.name(), world.random())).unwrap()
}

fn change_webhook(world: &mut World, call: &Call<'_>) -> StepResult {
    let request = SetSubscriptionRequest {
        kind: SubscriptionKind::Webhook,
        url: "https://crm.example/hook".into(),
        ..SetSubscriptionRequest::default()
    };
    let random = world.random();
    world.apply(|tx, realm| match call.word(0) {
        "create" => woad_events::set(tx, &realm.key, "crm", &request, &random, &call.caller).map(drop),
        "test" => woad_events::request_test(tx, &realm.key, "crm", &call.caller),
        "disable" => woad_events::disable(tx, &realm.key, "crm", &call.caller),
        "enable" => woad_events::enable(tx, &realm.key, "crm", EnableSubscriptionRequest::default(), &call.caller),
        _ => woad_events::delete(tx, &realm.key, "crm", &call.caller),
    })
}
