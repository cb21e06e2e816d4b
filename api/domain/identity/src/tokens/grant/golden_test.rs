//! Golden tests for the stored encoding of codes, refresh families and consent.

use prost::Message;

use crate::golden::{compare, hex};
use crate::protocols::oauth::authorize::PushedRequest;
use crate::protocols::oauth::code::AuthorizationCode;
use crate::protocols::oauth::device::DeviceCode;
use crate::protocols::oauth::refresh::RefreshFamily;
use crate::tokens::consent::{Consent, ConsentEntry, ExchangeRecord};
use crate::tokens::grant::Grant;

#[test]
fn record_encodings_are_stable() {
    let grant = Grant {
        client_id: "web".into(),
        user: vec![1; 16],
        scope: "openid profile".into(),
        audience: vec!["https://a.example".into(), "https://b.example".into()],
        auth_time_ms: 1,
        amr: vec![1],
        created_revision: 2,
        audience_open: true,
        subject_client: String::new(),
        actors: Vec::new(),
        sid: String::new(),
        claims: None,
        upstream_acr: String::new(),
    };
    let exchanged = Grant {
        client_id: "fts".into(),
        subject_client: "rucio".into(),
        actors: vec!["fts".into()],
        ..Grant::default()
    };
    let code = AuthorizationCode {
        grant: Some(grant.clone()),
        grant_id: vec![2; 16],
        redirect_uri: "https://rp.example/cb".into(),
        code_challenge: "challenge".into(),
        nonce: Some("nonce".into()),
        auth_time_requested: true,
        created_ms: 3,
        expires_ms: 4,
        used_ms: 5,
        reused_ms: 6,
        redirect_uri_sent: true,
        dpop_key: String::new(),
        forward_auth_sid: String::new(),
    };
    let family = RefreshFamily {
        grant: Some(grant),
        current_hash: vec![3; 4],
        previous_hash: vec![4; 4],
        seed: vec![5; 4],
        rotated_ms: 7,
        created_ms: 8,
        expires_ms: 9,
        bound_thumbprint: String::new(),
    };
    let approval = ConsentEntry {
        audiences: Vec::new(),
        redirect_uri: "https://rp.example/cb".into(),
        scope: "openid".into(),
        expires_ms: 10,
        given_ms: 11,
        for_all_users: false,
    };
    let exchange = ExchangeRecord { scope: "storage.read:/".into(), since_ms: 16, until_ms: 17, created_revision: 18 };
    let device = DeviceCode {
        request: vec![6; 4],
        user_code: b"BCDFGHJK".to_vec(),
        state: 4,
        created_ms: 12,
        valid_until_ms: 13,
        expires_ms: 14,
        ip: "192.0.2.1".into(),
        grant: family.grant.clone(),
        grant_id: vec![7; 16],
        redeemed_ms: 15,
        seed: vec![8; 4],
    };
    let records = [
        ("code", code.encode_to_vec()),
        ("refresh family", family.encode_to_vec()),
        ("exchanged grant", exchanged.encode_to_vec()),
        ("consent", Consent { approvals: vec![approval], exchange: None }.encode_to_vec()),
        ("device code", device.encode_to_vec()),
        ("exchange", Consent { approvals: Vec::new(), exchange: Some(exchange) }.encode_to_vec()),
        ("grant of a session", Grant { sid: "sid".into(), ..Grant::default() }.encode_to_vec()),
        ("bound code", AuthorizationCode { dpop_key: "key".into(), ..AuthorizationCode::default() }.encode_to_vec()),
        ("bound family", RefreshFamily { bound_thumbprint: "key".into(), ..RefreshFamily::default() }.encode_to_vec()),
        (
            "pushed request",
            PushedRequest { request: vec![1], browser_token_hash: vec![2], expires_ms: 3 }.encode_to_vec(),
        ),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records-grants.txt", &lines);
}
