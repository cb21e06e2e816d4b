//! Golden tests for the stored bytes of sessions, attempt counters and links.

use prost::Message;

use super::{AttemptCounter, LastLogin};
use crate::authentication::factor::{AuthenticatorApp, Passkey, UserFactors};
use crate::authentication::password_reset_link::OneTimeLink;
use crate::authentication::required_action::PendingSignIn;
use crate::authentication::session::{AuthenticationEvidence, Session};
use crate::golden::{compare, hex};

#[test]
fn record_encodings_are_stable() {
    let session = Session {
        user: vec![1; 16],
        created_ms: 1,
        auth_time_ms: 2,
        last_seen_ms: 3,
        idle_expires_ms: 4,
        absolute_expires_ms: 5,
        amr: vec![1],
        created_revision: 6,
        ip: "192.0.2.1".into(),
        user_agent: "Browser/1".into(),
        separate_evidence: vec![AuthenticationEvidence { method: 1, authenticated_at_ms: 7, upstream: None }],
        inherited_sid: "before".into(),
        idp_session: None,
        trusted_device: Vec::new(),
        user_view: None,
    };
    let attempt =
        AttemptCounter { count: 1, exempt_count: 2, blocked_until_ms: 3, counted_ms: 4, expires_ms: 5, reported: true };
    let link = OneTimeLink {
        user: vec![1; 16],
        kind: 2,
        created_ms: 1,
        expires_ms: 2,
        created_revision: 3,
        mailbox_digest: Vec::new(),
    };
    let basic_session = Session { separate_evidence: Vec::new(), inherited_sid: String::new(), ..session.clone() };
    let pending = PendingSignIn {
        user: vec![1; 16],
        expires_ms: 1,
        evidence: vec![AuthenticationEvidence { method: 1, authenticated_at_ms: 2, upstream: None }],
        return_to: "continuation".into(),
        ..PendingSignIn::default()
    };
    let step_up = PendingSignIn { purpose: 2, session: vec![3; 32], email_confirmed: true, ..pending.clone() };
    let factors = UserFactors {
        app: Some(AuthenticatorApp { sealed_secret: vec![1], created_ms: 2, used_ms: 3, last_step: 4, failures: 5 }),
        passkeys: vec![Passkey {
            id: vec![1],
            key: vec![2],
            rp_id: "vo.example.org".into(),
            label: "laptop".into(),
            created_ms: 5,
            used_ms: 6,
            counter: 7,
            backup_eligible: true,
            signs_in_alone: true,
        }],
        recovery_codes: vec![vec![9; 32]],
    };
    let records = [
        ("session", basic_session.encode_to_vec()),
        ("session after several steps", session.encode_to_vec()),
        ("pending sign-in", pending.encode_to_vec()),
        ("step-up", step_up.encode_to_vec()),
        ("second factors", factors.encode_to_vec()),
        ("login attempt", attempt.encode_to_vec()),
        ("one-time link", link.encode_to_vec()),
        ("last login", LastLogin { logged_in_at_ms: 1 }.encode_to_vec()),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records-sign-in.txt", &lines);
}
