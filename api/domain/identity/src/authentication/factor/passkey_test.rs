//! Tests which passkey responses are accepted.

use proptest::prelude::*;
use woad_test_authenticator::{Algorithm, Passkey as Device};

use super::testing::{assertion, browser, device_of, fresh_challenge, give_passkey, new_session, sign_in, try_to_add};
use super::*;
use crate::ids::UserId;
use crate::opaque::TokenHash;
use crate::session::{Acr, Amr};
use crate::signin::testing::{ANNA, whole, world};
use crate::signin::with_passkey;
use crate::testing::{cases, root};

#[test]
fn a_passkey_of_each_algorithm_signs_in_alone_with_two_factors() {
    let world = world();
    for algorithm in [Algorithm::Es256, Algorithm::EdDsa, Algorithm::Rs256] {
        let mut passkey = give_passkey(&world, ANNA, algorithm);
        let mut answer = assertion(&world, &mut passkey);
        let session = whole(sign_in(&world, &answer).unwrap()).session;
        assert_eq!(session.amr(), [Amr::Passkey, Amr::UserVerified]);
        assert_eq!(Acr::of(session.amr()), Some(Acr::MultiFactor));
        answer.client_data = assertion(&world, &mut passkey).client_data;
        assert_eq!(sign_in(&world, &answer), Err(PasskeyFault::Signature.into()), "{algorithm:?}");
    }
}

#[test]
fn lg19_c5_answers_for_other_sites_of_other_people_and_without_the_person_are_refused() {
    type Change = fn(&mut Device);
    let table: [(Change, PasskeyFault); 9] = [
        (|it| it.origin = "https://badvo.example.org".into(), PasskeyFault::OtherSite),
        (|it| it.origin = "https://a.vo.example.org".into(), PasskeyFault::OtherSite),
        (|it| it.origin = "https://vo.example.org:8443".into(), PasskeyFault::OtherSite),
        (|it| it.origin = "http://vo.example.org".into(), PasskeyFault::OtherSite),
        (|it| it.rp_id = "example.org".into(), PasskeyFault::OtherSite),
        (|it| it.flags = Device::VERIFIED, PasskeyFault::NotPresent),
        (|it| it.flags = Device::PRESENT, PasskeyFault::NotAlone),
        (|it| it.user = vec![2; 16], PasskeyFault::Unknown),
        (|it| it.id.push(0), PasskeyFault::Unknown),
    ];
    for (change, fault) in table {
        let world = world();
        give_passkey(&world, UserId([2; 16]), Algorithm::Es256);
        let mut passkey = give_passkey(&world, ANNA, Algorithm::Es256);
        change(&mut passkey);
        assert_eq!(sign_in(&world, &assertion(&world, &mut passkey)), Err(fault.into()));
        if matches!(fault, PasskeyFault::OtherSite | PasskeyFault::NotPresent) {
            passkey.id.push(1);
            assert_eq!(try_to_add(&world, ANNA, passkey.create(&fresh_challenge(&world)), None), Err(fault.into()));
        }
    }
}

#[test]
fn lg19_a_challenge_counts_once_for_ten_minutes_in_one_browser() {
    let world = world();
    let mut passkey = give_passkey(&world, ANNA, Algorithm::Es256);
    let (answer, realm) = (assertion(&world, &mut passkey), world.realm());
    let at = |tx: &mut raft_store_core::Tx<'_>, browser: TokenHash, session: &[u8]| {
        with_passkey(tx, &realm, (&answer, &browser), &new_session(session), None, &root())
    };
    let gone = Err(PasskeyFault::Challenge.into());
    assert_eq!(world.decided(|tx| at(tx, TokenHash::of(b"another"), b"1")), gone);
    assert!(world.race(|tx| at(tx, browser(), b"1"), |tx| at(tx, browser(), b"2")), "two nodes can't both accept it");
    assert!(sign_in(&world, &answer).is_ok());
    assert_eq!(sign_in(&world, &answer), gone);
    let late = assertion(&world, &mut passkey);
    world.pass(601);
    assert_eq!(sign_in(&world, &late), gone);
}

#[test]
fn c13_a_counter_that_falls_back_and_a_new_backup_flag_are_recorded_and_refuse_nobody() {
    let world = world();
    let mut passkey = give_passkey(&world, ANNA, Algorithm::Es256);
    let mut changes = |change: fn(&mut Device)| {
        let known = world.events().len();
        change(&mut passkey);
        sign_in(&world, &assertion(&world, &mut passkey)).unwrap();
        let events = world.events().into_iter().skip(known).filter(|event| event["what"] == "user.passkey_changed");
        events.map(|event| event["changes"]["kind"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert!(changes(|it| it.counter = 7).is_empty());
    assert_eq!(changes(|it| (it.counter, it.flags) = (2, it.flags | Device::BACKUP_ELIGIBLE)), ["counter", "backup"]);
    assert!(changes(|_| {}).is_empty());
}

#[test]
fn a_person_has_each_passkey_once_and_at_most_ten() {
    let world = world();
    let add = |passkey: &Device| try_to_add(&world, ANNA, passkey.create(&fresh_challenge(&world)), None);
    let first = device_of(ANNA, Algorithm::Es256);
    assert_eq!([add(&first), add(&first)], [Ok(true), Err(NotAdded::Known)]);
    for _ in 1..MAX_PASSKEYS {
        assert_eq!(add(&device_of(ANNA, Algorithm::EdDsa)), Ok(false));
    }
    assert_eq!(add(&device_of(ANNA, Algorithm::EdDsa)), Err(NotAdded::TooMany));
}

#[test]
fn a_credential_id_belongs_to_one_user() {
    let world = world();
    let passkey = give_passkey(&world, ANNA, Algorithm::Es256);
    assert_eq!(
        try_to_add(&world, crate::UserId([99; 16]), passkey.create(&fresh_challenge(&world)), None),
        Err(NotAdded::Known)
    );
}

fn party() -> RelyingParty {
    RelyingParty { id: "vo.example.org".into(), origin: "https://vo.example.org".into() }
}

#[test]
fn an_attestation_that_is_cut_nested_or_claims_to_be_huge_is_refused() {
    let [client_data, whole] = device_of(ANNA, Algorithm::Es256).create("c");
    let cut = (0..whole.len()).map(|length| whole[..length].to_vec());
    let huge = [0x5b, 0x7b, 0x9b, 0xbb].map(|kind| [&[kind][..], &[0x7f; 8]].concat());
    for object in cut.chain(huge).chain([vec![0x81; 40_000]]) {
        let checked = Attestation { client_data: client_data.clone(), object }.check(&party());
        assert_eq!(checked, Err(PasskeyFault::Malformed));
    }
}

proptest! {
    #![proptest_config(cases(64, 4096))]

    #[test]
    fn a_changed_attestation_never_gives_a_key_that_cannot_be_read(at: prop::sample::Index, with: u8) {
        let [client_data, mut object] = device_of(ANNA, Algorithm::Es256).create("c");
        let at = at.index(object.len());
        object[at] = with;
        if let Ok((_, passkey)) = (Attestation { client_data, object }).check(&party()) {
            prop_assert!(cose::PublicKey::parse(&passkey.key).is_some());
        }
    }
}

#[test]
fn a_top_origin_or_a_backup_of_an_ineligible_passkey_is_rejected() {
    let world = world();
    let mut passkey = give_passkey(&world, ANNA, Algorithm::Es256);
    let mut framed = assertion(&world, &mut passkey);
    framed.client_data.splice(1..1, *br#""topOrigin":"https://other.example","#);
    assert_eq!(sign_in(&world, &framed), Err(PasskeyFault::OtherSite.into()));
    passkey.flags = Device::PRESENT | Device::VERIFIED | 0x10;
    assert_eq!(sign_in(&world, &assertion(&world, &mut passkey)), Err(PasskeyFault::Malformed.into()));
}
