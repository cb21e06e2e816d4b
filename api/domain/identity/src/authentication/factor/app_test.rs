//! Tests that TOTP codes and recovery codes are accepted only once, and that guessing is limited.

use raft_store_core::{AbortError, DAY_SECS, Tx, TxDecision};

use super::testing::{current_code, enrol_app, test_recovery_codes};
use super::*;
use crate::TxResult;
use crate::access::WriteAccess;
use crate::authentication::signin::testing::{ANNA, setup};
use crate::authentication::signin::{FREE_FACTOR_CODE_ATTEMPTS, MAX_DELAY_MS};
use crate::restore::testing::{begin_restore, find_revocations, fork_restore_point, reapply_all};
use crate::testing::{TestRealm, root, vo};

fn check_in_tx(tx: &mut Tx<'_>, code: &str) -> TxResult<(), VerifyFactorError> {
    let verdict = verify_code(tx, &vo(), ANNA, code, &WriteAccess::from_verified_secret(&vo(), &root()))?;
    Ok::<_, AbortError>(if tx.has_written() { TxDecision::Commit(verdict) } else { TxDecision::NoWrite(verdict) })
}

fn enter_code(fixture: &TestRealm, code: &str) -> Result<(), VerifyFactorError> {
    fixture.transact(|tx| check_in_tx(tx, code))
}

#[test]
fn time_step_is_accepted_once_and_earlier_steps_are_then_rejected() {
    let fixture = setup();
    let app = enrol_app(&fixture, ANNA, None);
    let earlier = current_code(&fixture, &app);
    fixture.advance_seconds(30);
    let code = current_code(&fixture, &app);
    assert!(
        fixture.has_conflict(|tx| check_in_tx(tx, &code), |tx| check_in_tx(tx, &code)),
        "two nodes cannot both accept the code"
    );
    assert_eq!(enter_code(&fixture, &code), Ok(()));
    assert_eq!(
        [enter_code(&fixture, &code), enter_code(&fixture, &earlier)],
        [Err(VerifyFactorError::CodeAlreadyUsed); 2]
    );
}

#[test]
fn a_recovery_code_is_accepted_once_and_is_not_stored() {
    let fixture = setup();
    enrol_app(&fixture, ANNA, None);
    let code = test_recovery_codes().reveal().swap_remove(3);
    assert!(!fixture.state_contains(code.replace('-', "").as_bytes()));
    assert!(
        fixture.has_conflict(|tx| check_in_tx(tx, &code), |tx| check_in_tx(tx, &code)),
        "two nodes can't both accept it"
    );
    assert_eq!([enter_code(&fixture, &code), enter_code(&fixture, &code)], [Ok(()), Err(VerifyFactorError::WrongCode)]);
}

#[test]
fn codes_are_normalised_before_verification() {
    let fixture = setup();
    let app = enrol_app(&fixture, ANNA, None);
    let to_fullwidth = |digit: char| char::from_u32(u32::from(digit) + 0xfee0).unwrap();
    let forms: [&dyn Fn(String) -> String; 2] =
        [&|code| format!(" {}\u{a0}{}\n", &code[..3], &code[3..]), &|code| code.chars().map(to_fullwidth).collect()];
    for form in forms {
        assert_eq!(enter_code(&fixture, &form(current_code(&fixture, &app))), Ok(()));
        fixture.advance_seconds(30);
    }
    for code in test_recovery_codes().reveal() {
        assert_eq!(
            enter_code(&fixture, &code.replace('0', "o").replace('1', "l").replace('-', " ").to_uppercase()),
            Ok(())
        );
    }
    for malformed_code in ["", "12345", "1234567", "abcdef", &"9".repeat(10_000)] {
        assert_eq!(enter_code(&fixture, malformed_code), Err(VerifyFactorError::MalformedCode), "{malformed_code:.20}");
    }
}

#[test]
fn wrong_codes_are_throttled_and_a_hundred_block_the_app_until_another_factor_is_used() {
    let fixture = setup();
    let app = enrol_app(&fixture, ANNA, None);
    for _ in 0..=FREE_FACTOR_CODE_ATTEMPTS {
        assert_eq!(enter_code(&fixture, "000000"), Err(VerifyFactorError::WrongCode));
    }
    assert!(matches!(enter_code(&fixture, &current_code(&fixture, &app)), Err(VerifyFactorError::Throttled(_))));
    for _ in FREE_FACTOR_CODE_ATTEMPTS + 1..MAX_FAILURES {
        fixture.advance_seconds(MAX_DELAY_MS / 1000);
        assert_eq!(enter_code(&fixture, "000000"), Err(VerifyFactorError::WrongCode));
    }
    fixture.advance_seconds(30 * DAY_SECS);
    assert_eq!(enter_code(&fixture, &current_code(&fixture, &app)), Err(VerifyFactorError::AppBlocked));
    assert_eq!(enter_code(&fixture, &test_recovery_codes().reveal()[0]), Ok(()));
    assert_eq!(enter_code(&fixture, &current_code(&fixture, &app)), Ok(()));
}

#[test]
fn after_a_restore_a_new_factor_stays_and_a_used_recovery_code_is_still_used() {
    let last = setup();
    let point_without_app = fork_restore_point(&last);
    let app = enrol_app(&last, ANNA, None);
    let point_with_app = fork_restore_point(&last);
    let [used, unused, ..] = &test_recovery_codes().reveal()[..] else { panic!() };
    enter_code(&last, used).unwrap();
    for restore_point in [point_without_app, point_with_app] {
        let new = begin_restore(&restore_point, 1);
        reapply_all(&new, &last, &find_revocations(&restore_point, &last));
        new.advance_seconds(3600);
        assert_eq!([enter_code(&new, used), enter_code(&new, unused)], [Err(VerifyFactorError::WrongCode), Ok(())]);
        assert_eq!(enter_code(&new, &current_code(&new, &app)), Ok(()));
    }
}
