//! Fuzzes the signed values that a browser sends back: authorization and logout requests, CSRF tokens and device
//! tokens.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::csrf;
use woad_identity::opaque_token::TokenHash;
use woad_identity::protocols::oauth::authorize::AuthorizationRequest;
use woad_identity::protocols::oauth::refresh;

use crate::Target;
use crate::fixture::shared_fixture;

pub(super) const TARGET: Target =
    Target { name: "signed_request", run: target, seeds, dictionary: &["wr1.", "=", "-", "_"], rounds: 8000 };

fn seeds() -> Vec<Vec<u8>> {
    let request = b"\x0a\x02rp\x12\x16https://rp.example/cb/x".to_vec();
    vec![
        sign(ContinuationKind::Authorization, &request).into_bytes(),
        sign(ContinuationKind::Csrf, &[3; 32]).into_bytes(),
        request,
        b"wr1.AQEBAQEBAQEBAQEBAQEBAQ.AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB".to_vec(),
    ]
}

fn sign(kind: ContinuationKind, payload: &[u8]) -> String {
    let fixture = shared_fixture();
    fixture.store.with_view(|view| continuation::sign(view, &fixture.realm.key, kind, payload)).unwrap()
}

/// Checks that arbitrary bytes are accepted only if the realm signed them for that purpose, and only in their one
/// canonical encoding.
pub fn target(data: &[u8]) {
    if let Some(request) = AuthorizationRequest::from_bytes(data) {
        let decoded = AuthorizationRequest::from_bytes(&request.to_bytes());
        // Only a part of a pushed request is encoded.
        assert_eq!(decoded.map(|decoded| decoded.to_bytes()), Some(request.to_bytes()));
    }
    let Some(text) = crate::as_utf8(data) else { return };
    let _ = (TokenHash::from_presented(text), refresh::is_refresh_token(text));
    let fixture = shared_fixture();
    let read = |kind| {
        fixture
            .store
            .with_view(|view| continuation::verify(view, &fixture.realm.key, kind, text, Duration::from_secs(60)))
            .unwrap()
    };
    for kind in
        [ContinuationKind::Authorization, ContinuationKind::Logout, ContinuationKind::Csrf, ContinuationKind::Device]
    {
        if let Some(verified) = read(kind) {
            assert_eq!(sign(kind, &verified.payload), text, "only values signed with this key may be accepted");
            let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).expect("an accepted value must be base64url");
            assert!(bytes.starts_with(&verified.payload));
        }
    }
    let browser = TokenHash::from_presented(&"A".repeat(43)).unwrap();
    let is_valid =
        fixture.store.with_view(|view| csrf::verify_token(view, &fixture.realm.key, &browser, text)).unwrap();
    assert!(!is_valid, "a CSRF token that was never issued was accepted");
}
