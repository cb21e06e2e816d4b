//! Tests that TOTP codes and recovery codes are accepted only once, and that guessing is limited.

use raft_store_core::{Abort, Tx, TxDecision};

use super::testing::{codes, give_app, shown};
use super::*;
use crate::Decided;
use crate::access::Allowed;
use crate::restore::testing::{begin, found, point, repeat_all};
use crate::signin::testing::{ANNA, world};
use crate::signin::{CODES_FREE, LONGEST_DELAY_MS};
use crate::testing::{World, root, vo};

fn check(tx: &mut Tx<'_>, code: &str) -> Decided<(), NotProved> {
    let verdict = check_code(tx, &vo(), ANNA, code, &Allowed::proven(&vo(), &root()))?;
    Ok::<_, Abort>(if tx.has_written() { TxDecision::Commit(verdict) } else { TxDecision::NoWrite(verdict) })
}

fn typed(world: &World, code: &str) -> Result<(), NotProved> {
    world.decided(|tx| check(tx, code))
}

#[test]
fn lg11_a_step_is_accepted_once_and_no_earlier_one_after_it() {
    let world = world();
    let app = give_app(&world, ANNA, None);
    let earlier = shown(&world, &app);
    world.pass(30);
    let code = shown(&world, &app);
    assert!(world.race(|tx| check(tx, &code), |tx| check(tx, &code)), "two nodes can't both accept it");
    assert_eq!(typed(&world, &code), Ok(()));
    assert_eq!([typed(&world, &code), typed(&world, &earlier)], [Err(NotProved::UsedCode); 2]);
}

#[test]
fn lg12_a_recovery_code_is_accepted_once_and_is_not_stored() {
    let world = world();
    give_app(&world, ANNA, None);
    let code = codes().reveal().swap_remove(3);
    assert!(!world.holds(code.replace('-', "").as_bytes()));
    assert!(world.race(|tx| check(tx, &code), |tx| check(tx, &code)), "two nodes can't both accept it");
    assert_eq!([typed(&world, &code), typed(&world, &code)], [Ok(()), Err(NotProved::WrongCode)]);
}

#[test]
fn codes_are_read_as_people_type_them() {
    let world = world();
    let app = give_app(&world, ANNA, None);
    let wide = |digit: char| char::from_u32(u32::from(digit) + 0xfee0).unwrap();
    let forms: [&dyn Fn(String) -> String; 2] =
        [&|code| format!(" {}\u{a0}{}\n", &code[..3], &code[3..]), &|code| code.chars().map(wide).collect()];
    for form in forms {
        assert_eq!(typed(&world, &form(shown(&world, &app))), Ok(()));
        world.pass(30);
    }
    for code in codes().reveal() {
        assert_eq!(typed(&world, &code.replace('0', "o").replace('1', "l").replace('-', " ").to_uppercase()), Ok(()));
    }
    for none in ["", "12345", "1234567", "abcdef", &"9".repeat(10_000)] {
        assert_eq!(typed(&world, none), Err(NotProved::NoCode), "{none:.20}");
    }
}

#[test]
fn wrong_codes_are_delayed_and_a_hundred_block_the_app_until_another_factor_is_shown() {
    let world = world();
    let app = give_app(&world, ANNA, None);
    for _ in 0..=CODES_FREE {
        assert_eq!(typed(&world, "000000"), Err(NotProved::WrongCode));
    }
    assert!(matches!(typed(&world, &shown(&world, &app)), Err(NotProved::Throttled(_))));
    for _ in CODES_FREE + 1..MAX_FAILURES {
        world.pass(LONGEST_DELAY_MS / 1000);
        assert_eq!(typed(&world, "000000"), Err(NotProved::WrongCode));
    }
    world.pass(30 * 86_400);
    assert_eq!(typed(&world, &shown(&world, &app)), Err(NotProved::Blocked));
    assert_eq!(typed(&world, &codes().reveal()[0]), Ok(()));
    assert_eq!(typed(&world, &shown(&world, &app)), Ok(()));
}

#[test]
fn after_a_restore_a_new_factor_stays_and_a_used_recovery_code_is_still_used() {
    let last = world();
    let without = point(&last);
    let app = give_app(&last, ANNA, None);
    let with = point(&last);
    let [used, unused, ..] = &codes().reveal()[..] else { panic!() };
    typed(&last, used).unwrap();
    for past in [without, with] {
        let new = begin(&past, 1);
        repeat_all(&new, &last, &found(&past, &last));
        new.pass(3600);
        assert_eq!([typed(&new, used), typed(&new, unused)], [Err(NotProved::WrongCode), Ok(())]);
        assert_eq!(typed(&new, &shown(&new, &app)), Ok(()));
    }
}
