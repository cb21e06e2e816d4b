use super::*;
use crate::testing::{TestRealm, key_pair, new_realm, root, vo};
use crate::tokens::keys::SigningAlg;

fn create_realm(fixture: &TestRealm, realm: &NewRealm) -> Result<Realm, CreateRealmError> {
    fixture.transact(|tx| create(tx, realm, key_pair(), &[1; 32], &root()))
}

#[test]
fn a_realm_is_found_by_id_and_by_host() {
    let fixture = TestRealm::new();
    let realm = fixture.realm();
    assert_eq!(realm.row.issuer, "https://vo.example.org/");
    assert_eq!(realm.row.access_token_alg().unwrap(), SigningAlg::Es256);
    assert_eq!(realm.row.grace().as_secs(), 10);
    let host = HostName::parse("VO.example.org:443").unwrap();
    assert_eq!(fixture.store.with_view(|view| find_by_host(view, &host)).unwrap().unwrap(), realm);
    let other = HostName::parse("vo.example.org:8443").unwrap();
    assert_eq!(fixture.store.with_view(|view| find_by_host(view, &other)).unwrap(), None);
}

#[test]
fn new_realm_signs_with_an_algorithm_that_its_verifiers_support() {
    let resolve_alg = |access_token_alg: Option<&str>, default_profile: Option<&str>| {
        let patch = SettingsPatch {
            access_token_alg: access_token_alg.map(str::to_owned),
            default_profile: default_profile.map(str::to_owned),
            ..SettingsPatch::default()
        };
        Settings::for_new_realm(&patch)
            .map(|settings| settings.access_token_alg.name())
            .map_err(|error| error.to_string())
    };
    assert_eq!((resolve_alg(None, None), resolve_alg(None, Some("iam"))), (Ok("ES256"), Ok("ES256")));
    assert_eq!(resolve_alg(None, Some("wlcg")), Ok("RS256"));
    assert_eq!(resolve_alg(Some("ES256"), Some("wlcg")), Ok("ES256"));
    assert_eq!(resolve_alg(None, Some("jwt")), Err("default_profile must be iam, wlcg, aarc or kc".to_owned()));
}

#[test]
fn one_cluster_serves_several_issuers() {
    let fixture = TestRealm::new();
    create_realm(&fixture, &new_realm("atlas")).unwrap();
    let ids: Vec<String> =
        fixture.store.with_view(|view| list(view)).unwrap().iter().map(|r| r.key.to_string()).collect();
    assert_eq!(ids, ["atlas", "vo"]);
}

#[test]
fn id_issuer_and_hosts_of_another_realm_are_taken() {
    let fixture = TestRealm::new();
    let before = fixture.revision();
    assert_eq!(create_realm(&fixture, &new_realm("vo")), Err(CreateRealmError::AlreadyExists));
    let mut duplicate = new_realm("twin");
    duplicate.hosts.push(HostName::parse("vo.example.org").unwrap());
    assert_eq!(create_realm(&fixture, &duplicate), Err(CreateRealmError::HostTaken));
    let mut duplicate = new_realm("twin");
    duplicate.issuer = Issuer::parse("https://vo.example.org/").unwrap();
    duplicate.hosts = vec![HostName::parse("vo.example.org").unwrap()];
    assert!(create_realm(&fixture, &duplicate).is_err());
    assert_eq!(fixture.revision(), before);
}

#[test]
fn invalid_realms_are_rejected() {
    let fixture = TestRealm::new();
    let error_for = |change: &dyn Fn(&mut NewRealm)| {
        let mut realm = new_realm("new");
        change(&mut realm);
        create_realm(&fixture, &realm).unwrap_err()
    };
    assert_eq!(error_for(&|realm| realm.hosts.clear()), CreateRealmError::InvalidHosts);
    assert_eq!(error_for(&|realm| realm.hosts = vec![realm.hosts[0].clone(); 2]), CreateRealmError::InvalidHosts);
    assert_eq!(
        error_for(&|realm| realm.hosts = vec![HostName::parse("else.example.org").unwrap()]),
        CreateRealmError::IssuerHostMissing
    );
    assert!(matches!(
        error_for(&|realm| realm.display_name = "a\u{202e}b".into()),
        CreateRealmError::InvalidDisplayName(_)
    ));
    assert_eq!(
        error_for(&|realm| realm.settings.grace_ms = 60_001).to_string(),
        "grace_ms must be at most 60000, not 60001"
    );
    assert_eq!(
        error_for(&|realm| realm.settings.access_token_seconds = 0).to_string(),
        "access_token_seconds must be between 1 and 21600, not 0"
    );
    assert_eq!(
        error_for(&|realm| realm.settings.max_access_token_seconds = 3_000).to_string(),
        "access_token_seconds must be between 1 and 3000, not 3600"
    );
    let one_key = fixture.transact(|tx| create(tx, &new_realm("new"), &key_pair()[..1], &[1; 32], &root()));
    assert_eq!(one_key, Err(CreateRealmError::InvalidKeys));
}

#[test]
fn creating_a_realm_is_audited() {
    let fixture = TestRealm::new();
    let events = fixture.events();
    assert_eq!(
        events[0].to_string(),
        r#"{"what":"realm.create","actor":{"kind":"operator","id":"root"},"request":"r1","realm":"vo","object":"vo","changes":{"issuer":"https://vo.example.org/","hosts":["vo.example.org"],"keys":["es1","rsa1"]}}"#
    );
}

#[test]
fn secret_key_is_not_stored_in_plaintext() {
    let fixture = TestRealm::new();
    assert!(!fixture.state_contains(&[7; 32]));
    assert_eq!(*fixture.store.with_view(|view| secrets::load_client_secret_key(view, &vo())).unwrap(), vec![7; 32]);
}
