//! Tests which passkey responses are accepted.

use proptest::prelude::*;
use woad_test_authenticator::{Passkey as Device, PasskeyAlgorithm};

use super::testing::{
    browser, enrol_passkey, fresh_challenge, new_authenticator, new_session, sign_challenge, sign_in, try_add_passkey,
};
use super::*;
use crate::authentication::session::{Acr, Amr};
use crate::authentication::signin::testing::{ANNA, expect_signed_in, setup};
use crate::authentication::signin::with_passkey;
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::testing::{proptest_config, root};

#[test]
fn passwordless_sign_in_proves_two_factors_with_each_algorithm() {
    let fixture = setup();
    for algorithm in [PasskeyAlgorithm::Es256, PasskeyAlgorithm::EdDsa, PasskeyAlgorithm::Rs256] {
        let mut passkey = enrol_passkey(&fixture, ANNA, algorithm);
        let mut response = sign_challenge(&fixture, &mut passkey);
        let session = expect_signed_in(sign_in(&fixture, &response).unwrap()).session;
        assert_eq!(session.amr(), [Amr::Passkey, Amr::MultiFactor]);
        assert_eq!(Acr::from_methods(session.amr()), Some(Acr::MultiFactor));
        response.client_data = sign_challenge(&fixture, &mut passkey).client_data;
        assert_eq!(sign_in(&fixture, &response), Err(PasskeyError::InvalidSignature.into()), "{algorithm:?}");
    }
}

#[test]
fn assertions_for_other_sites_or_users_or_without_user_presence_are_rejected() {
    type DeviceMutation = fn(&mut Device);
    let table: [(DeviceMutation, PasskeyError); 9] = [
        (|device| device.origin = "https://badvo.example.org".into(), PasskeyError::WrongOrigin),
        (|device| device.origin = "https://a.vo.example.org".into(), PasskeyError::WrongOrigin),
        (|device| device.origin = "https://vo.example.org:8443".into(), PasskeyError::WrongOrigin),
        (|device| device.origin = "http://vo.example.org".into(), PasskeyError::WrongOrigin),
        (|device| device.rp_id = "example.org".into(), PasskeyError::WrongOrigin),
        (|device| device.flags = Device::USER_VERIFIED, PasskeyError::UserNotPresent),
        (|device| device.flags = Device::USER_PRESENT, PasskeyError::PasswordlessNotAllowed),
        (|device| device.user_handle = vec![2; 16], PasskeyError::UnknownCredential),
        (|device| device.id.push(0), PasskeyError::UnknownCredential),
    ];
    for (change, error) in table {
        let fixture = setup();
        enrol_passkey(&fixture, UserId([2; 16]), PasskeyAlgorithm::Es256);
        let mut passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
        change(&mut passkey);
        assert_eq!(sign_in(&fixture, &sign_challenge(&fixture, &mut passkey)), Err(error.into()));
        if matches!(error, PasskeyError::WrongOrigin | PasskeyError::UserNotPresent) {
            passkey.id.push(1);
            assert_eq!(
                try_add_passkey(&fixture, ANNA, passkey.create(&fresh_challenge(&fixture)), None),
                Err(error.into())
            );
        }
    }
}

#[test]
fn challenge_is_valid_once_for_ten_minutes_in_one_browser() {
    let fixture = setup();
    let mut passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
    let response = sign_challenge(&fixture, &mut passkey);
    let realm = fixture.realm();
    let sign_in_from = |tx: &mut raft_store_core::Tx<'_>, browser: TokenHash, session: &[u8]| {
        with_passkey(tx, &realm, &response, &browser, &new_session(session), None, &root())
    };
    let invalid_challenge_error = Err(PasskeyError::InvalidChallenge.into());
    assert_eq!(fixture.transact(|tx| sign_in_from(tx, TokenHash::digest(b"another"), b"1")), invalid_challenge_error);
    assert!(
        fixture.has_conflict(|tx| sign_in_from(tx, browser(), b"1"), |tx| sign_in_from(tx, browser(), b"2")),
        "two nodes cannot both accept the challenge"
    );
    assert!(sign_in(&fixture, &response).is_ok());
    assert_eq!(sign_in(&fixture, &response), invalid_challenge_error);
    let late_response = sign_challenge(&fixture, &mut passkey);
    fixture.advance_seconds(601);
    assert_eq!(sign_in(&fixture, &late_response), invalid_challenge_error);
}

#[test]
fn counter_regression_and_backup_flag_change_are_audited_but_accepted() {
    let fixture = setup();
    let mut passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
    let mut events_after = |change: fn(&mut Device)| {
        let event_count = fixture.events().len();
        change(&mut passkey);
        sign_in(&fixture, &sign_challenge(&fixture, &mut passkey)).unwrap();
        let events =
            fixture.events().into_iter().skip(event_count).filter(|event| event["what"] == "user.passkey_changed");
        events.map(|event| event["changes"]["kind"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert!(events_after(|device| device.counter = 7).is_empty());
    assert_eq!(
        events_after(|device| (device.counter, device.flags) = (2, device.flags | Device::BACKUP_ELIGIBLE)),
        ["counter", "backup"]
    );
    assert!(events_after(|_| {}).is_empty());
}

#[test]
fn user_has_at_most_ten_passkeys_without_duplicates() {
    let fixture = setup();
    let add = |passkey: &Device| try_add_passkey(&fixture, ANNA, passkey.create(&fresh_challenge(&fixture)), None);
    let first = new_authenticator(ANNA, PasskeyAlgorithm::Es256);
    assert_eq!([add(&first), add(&first)], [Ok(true), Err(AddFactorError::AlreadyRegistered)]);
    for _ in 1..MAX_PASSKEYS {
        assert_eq!(add(&new_authenticator(ANNA, PasskeyAlgorithm::EdDsa)), Ok(false));
    }
    assert_eq!(add(&new_authenticator(ANNA, PasskeyAlgorithm::EdDsa)), Err(AddFactorError::TooManyPasskeys));
}

#[test]
fn a_credential_id_belongs_to_one_user() {
    let fixture = setup();
    let passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
    assert_eq!(
        try_add_passkey(&fixture, crate::UserId([99; 16]), passkey.create(&fresh_challenge(&fixture)), None),
        Err(AddFactorError::AlreadyRegistered)
    );
}

fn relying_party() -> RelyingParty {
    RelyingParty { id: "vo.example.org".into(), origin: "https://vo.example.org".into() }
}

#[test]
fn truncated_nested_or_oversized_attestation_is_rejected() {
    let [client_data, attestation_object] = new_authenticator(ANNA, PasskeyAlgorithm::Es256).create("c");
    let truncated_objects = (0..attestation_object.len()).map(|length| attestation_object[..length].to_vec());
    let huge = [0x5b, 0x7b, 0x9b, 0xbb].map(|kind| [&[kind][..], &[0x7f; 8]].concat());
    for object in truncated_objects.chain(huge).chain([vec![0x81; 40_000]]) {
        let checked = Attestation { client_data: client_data.clone(), object }.verify(&relying_party());
        assert_eq!(checked, Err(PasskeyError::Malformed));
    }
}

proptest! {
    #![proptest_config(proptest_config(64, 4096))]

    #[test]
    fn modified_attestation_never_yields_an_unparsable_key(offset: prop::sample::Index, with: u8) {
        let [client_data, mut object] = new_authenticator(ANNA, PasskeyAlgorithm::Es256).create("c");
        let offset = offset.index(object.len());
        object[offset] = with;
        if let Ok((_, passkey)) = (Attestation { client_data, object }).verify(&relying_party()) {
            prop_assert!(cose::PublicKey::parse(&passkey.key).is_some());
        }
    }
}

#[test]
fn a_top_origin_or_a_backup_of_an_ineligible_passkey_is_rejected() {
    let fixture = setup();
    let mut passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
    let mut framed = sign_challenge(&fixture, &mut passkey);
    framed.client_data.splice(1..1, *br#""topOrigin":"https://other.example","#);
    assert_eq!(sign_in(&fixture, &framed), Err(PasskeyError::WrongOrigin.into()));
    passkey.flags = Device::USER_PRESENT | Device::USER_VERIFIED | 0x10;
    assert_eq!(sign_in(&fixture, &sign_challenge(&fixture, &mut passkey)), Err(PasskeyError::Malformed.into()));
}
