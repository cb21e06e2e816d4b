//! Tests that attackers are throttled, and that account owners are not locked out.

use std::net::Ipv4Addr;

use proptest::prelude::*;

use super::testing::{ANNA, ATTACKER_IP, HOME_IP, begin_attempt, complete_with_wrong_password, setup, sign_in};
use super::throttle::FIRST_DELAY_MS;
use super::*;
use crate::authentication::signin;
use crate::testing::{TestRealm, vo};

const MAX_DELAY_SECONDS: u64 = MAX_DELAY_MS / 1000;
const HOUR: u64 = 3600;

/// Tries a wrong password, and returns whether the attempt was allowed.
fn guess(fixture: &TestRealm, login: &str, address: &str) -> bool {
    match begin_attempt(fixture, login, address, None) {
        Ok(attempt) => complete_with_wrong_password(fixture, &attempt).is_err(),
        Err(_) => false,
    }
}

fn delay_seconds(fixture: &TestRealm, login: &str, address: &str) -> u64 {
    begin_attempt(fixture, login, address, None).map_or_else(|throttled| throttled.retry_after.as_secs(), |_| 0)
}

/// Attacks from this many networks, as fast as the delays allow. Returns the number of guesses that were allowed.
fn attack(fixture: &TestRealm, networks: u8, seconds: u64, logins: &[&str]) -> u32 {
    let mut accepted = 0;
    let mut elapsed = 0;
    while elapsed < seconds {
        let mut shortest_wait = u64::MAX;
        for network in 0..networks {
            let address = Ipv4Addr::new(203, 0, 113, network).to_string();
            for login in logins {
                loop {
                    match begin_attempt(fixture, login, &address, None) {
                        Ok(attempt) => {
                            complete_with_wrong_password(fixture, &attempt).unwrap_err();
                            accepted += 1;
                        }
                        Err(throttled) => {
                            shortest_wait = shortest_wait.min(throttled.retry_after.as_secs().max(1));
                            break;
                        }
                    }
                }
            }
        }
        fixture.advance_seconds(shortest_wait);
        elapsed += shortest_wait;
    }
    accepted
}

#[test]
fn delays_double_and_expire() {
    let fixture = setup();
    for _ in 0..FREE_ATTEMPTS_PER_NAME_AND_NETWORK {
        assert!(guess(&fixture, "anna", ATTACKER_IP));
    }
    assert!(guess(&fixture, "anna", ATTACKER_IP), "the delay begins after the attempt that exceeds the free ones");
    let mut expected = FIRST_DELAY_MS / 1000;
    for _ in 0..12 {
        assert_eq!(delay_seconds(&fixture, "anna", ATTACKER_IP), expected);
        fixture.advance_seconds(expected - 1);
        assert!(expected == 1 || !guess(&fixture, "anna", ATTACKER_IP), "{expected}");
        fixture.advance_seconds(1);
        assert!(guess(&fixture, "anna", ATTACKER_IP), "{expected}");
        expected = (expected * 2).min(MAX_DELAY_SECONDS);
    }
    assert_eq!(expected, MAX_DELAY_SECONDS);
}

/// A throttled attempt is not recorded, so repeated attempts do not lengthen the delay.
#[test]
fn attempts_during_a_delay_do_not_count() {
    let fixture = setup();
    while guess(&fixture, "anna", ATTACKER_IP) {}
    let before = fixture.revision();
    for _ in 0..50 {
        assert!(!guess(&fixture, "anna", ATTACKER_IP));
    }
    assert_eq!(fixture.revision(), before);
    assert_eq!(delay_seconds(&fixture, "anna", ATTACKER_IP), FIRST_DELAY_MS / 1000);
}

#[test]
fn correct_password_during_a_delay_gets_the_same_response() {
    let fixture = setup();
    while guess(&fixture, "anna", ATTACKER_IP) {}
    assert!(sign_in(&fixture, ATTACKER_IP, None).is_err());
}

#[test]
fn attack_from_one_network_does_not_lock_the_owner_out_of_another() {
    let fixture = setup();
    let accepted = attack(&fixture, 1, 12 * HOUR, &["anna"]);
    assert!(accepted > 50, "{accepted}");
    assert!(sign_in(&fixture, HOME_IP, None).is_ok());
}

#[test]
fn no_attack_locks_the_owner_out_of_a_known_browser() {
    let fixture = setup();
    let device = sign_in(&fixture, HOME_IP, None).unwrap();
    attack(&fixture, 200, HOUR, &["anna"]);
    let device = sign_in(&fixture, HOME_IP, Some(&device)).unwrap();
    // Even from one of the attackers' networks.
    let address = Ipv4Addr::new(203, 0, 113, 0).to_string();
    assert!(sign_in(&fixture, &address, Some(&device)).is_ok());
    while guess(&fixture, "anna", "203.0.113.250") {}
    assert!(sign_in(&fixture, "192.0.2.77", None).is_err(), "an unknown browser waits while many networks attack");
}

#[test]
fn known_browser_is_throttled_by_its_own_counter() {
    let fixture = setup();
    let device = sign_in(&fixture, HOME_IP, None).unwrap();
    let accepted = (0..100).take_while(|_| begin_attempt(&fixture, "anna", HOME_IP, Some(&device)).is_ok()).count();
    assert_eq!(accepted, usize::try_from(FREE_ATTEMPTS_PER_DEVICE).unwrap() + 1);
}

/// An account allows at most a hundred guesses within a counter's lifetime, from any number of networks.
#[test]
fn account_allows_at_most_a_hundred_guesses_in_twelve_hours() {
    for networks in [1, 2, 4, 5, 20, 100] {
        let fixture = setup();
        let accepted = attack(&fixture, networks, COUNTER_LIFETIME_MS / 1000, &["anna"]);
        assert!(accepted <= 100, "{networks} networks: {accepted}");
    }
}

/// A second name of the account gains an attacker as much as a second network, and no more.
#[test]
fn a_second_name_is_worth_a_second_network() {
    for networks in [1, 2, 10, 100] {
        let one_name = setup();
        let two_names = setup();
        let by_one = attack(&one_name, 2 * networks, COUNTER_LIFETIME_MS / 1000, &["anna"]);
        let by_both = attack(&two_names, networks, COUNTER_LIFETIME_MS / 1000, &["anna", "anna@example.org"]);
        assert!(by_both <= by_one && by_both <= 100, "{networks} networks: {by_both}; twice as many: {by_one}");
    }
    let one_name = setup();
    let two_names = setup();
    let attack_briefly = |fixture: &TestRealm, logins: &[&str]| attack(fixture, 1, 1, logins);
    let by_both = attack_briefly(&two_names, &["anna", "anna@example.org"]);
    assert_eq!(by_both, attack_briefly(&one_name, &["anna"]) + FREE_ATTEMPTS_PER_NAME_AND_NETWORK + 1);
}

/// Simulates a list of stolen passwords that is tried from one network.
#[test]
fn one_network_can_try_only_a_few_accounts() {
    let fixture = setup();
    let accepted = (0..500).filter(|number| guess(&fixture, &format!("user{number}"), ATTACKER_IP)).count();
    assert_eq!(accepted, usize::try_from(FREE_ATTEMPTS_PER_NETWORK).unwrap() + 1);
    let mut next = 500;
    for _ in 0..HOUR {
        fixture.advance_seconds(1);
        next += i32::from(guess(&fixture, &format!("user{next}"), ATTACKER_IP));
    }
    let an_hour = u64::try_from(next - 500).unwrap();
    assert!(an_hour <= HOUR * 1000 / NETWORK_DECAY_MS + 10, "{an_hour}");
    assert!(sign_in(&fixture, HOME_IP, None).is_ok(), "other networks are not affected");
}

#[test]
fn typing_errors_from_a_shared_network_cause_no_delay() {
    let fixture = setup();
    for number in 0..500 {
        assert!(guess(&fixture, &format!("user{number}"), HOME_IP), "{number}");
        fixture.advance_seconds(NETWORK_DECAY_MS / 1000);
    }
}

#[test]
fn unknown_names_are_throttled_like_existing_ones() {
    let fixture = setup();
    let count_guesses = |login: &str| (0..100).take_while(|_| guess(&fixture, login, ATTACKER_IP)).count();
    assert_eq!(count_guesses("anna"), count_guesses("missing"));
    assert_eq!(delay_seconds(&fixture, "anna", ATTACKER_IP), delay_seconds(&fixture, "missing", ATTACKER_IP));
    // All spellings of a name share one counter.
    for equivalent_spelling in ["ANNA", "\u{ff41}nna", "MISSING"] {
        assert!(!guess(&fixture, equivalent_spelling, ATTACKER_IP), "{equivalent_spelling}");
    }
}

/// If attempts on one name immediately delayed the other, that would reveal that both belong to the same account.
#[test]
fn delays_do_not_link_an_email_address_to_a_user_name() {
    for (first, second) in [("anna", "anna@example.org"), ("anna@example.org", "anna")] {
        let measure_throttle = |second: &str| {
            let fixture = setup();
            while guess(&fixture, first, ATTACKER_IP) {}
            let accepted = (0..100).take_while(|_| guess(&fixture, second, ATTACKER_IP)).count();
            (accepted, delay_seconds(&fixture, second, ATTACKER_IP))
        };
        assert_eq!(measure_throttle(second), measure_throttle("missing@example.org"), "{first}, then {second}");
        assert_eq!(measure_throttle(second).0, usize::try_from(FREE_ATTEMPTS_PER_NAME_AND_NETWORK).unwrap() + 1);
    }
}

#[test]
fn a_success_clears_the_owners_counters() {
    let fixture = setup();
    for _ in 0..20 {
        for _ in 0..FREE_ATTEMPTS_PER_NAME_AND_NETWORK - 1 {
            assert!(guess(&fixture, "anna", HOME_IP));
            fixture.advance_seconds(NETWORK_DECAY_MS / 1000);
        }
        assert!(sign_in(&fixture, HOME_IP, None).is_ok());
        fixture
            .store
            .run(|tx| signin::reset_account_counter(tx, &vo(), ANNA).map(raft_store_core::TxDecision::Commit))
            .unwrap();
    }
}

/// A script that signs in all day does not lock itself out.
#[test]
fn successes_do_not_add_up() {
    let fixture = setup();
    for _ in 0..300 {
        assert!(sign_in(&fixture, HOME_IP, None).is_ok());
    }
}

/// Otherwise attackers could clear the counter of their network by signing in to an account of their own.
#[test]
fn success_refunds_only_its_own_attempt_in_shared_counters() {
    let fixture = setup();
    for number in 0..FREE_ATTEMPTS_PER_NETWORK {
        assert!(guess(&fixture, &format!("user{number}"), ATTACKER_IP));
    }
    sign_in(&fixture, ATTACKER_IP, None).unwrap();
    assert!(guess(&fixture, "user1000", ATTACKER_IP));
    assert!(!guess(&fixture, "user1001", ATTACKER_IP));
}

#[test]
fn counters_are_forgotten_after_twelve_quiet_hours() {
    let fixture = setup();
    while guess(&fixture, "anna", ATTACKER_IP) {}
    fixture.advance_seconds(COUNTER_LIFETIME_MS / 1000);
    for _ in 0..=FREE_ATTEMPTS_PER_NAME_AND_NETWORK {
        assert!(guess(&fixture, "anna", ATTACKER_IP));
    }
    assert!(!guess(&fixture, "anna", ATTACKER_IP));
}

/// A thousand guesses count as a thousand, even if their passwords are all verified at the same time.
#[test]
fn attempts_are_counted_before_they_complete() {
    let fixture = setup();
    let attempts: Vec<_> = (0..1000).filter_map(|_| begin_attempt(&fixture, "anna", ATTACKER_IP, None).ok()).collect();
    assert_eq!(attempts.len(), usize::try_from(FREE_ATTEMPTS_PER_NAME_AND_NETWORK).unwrap() + 1);
}

/// The hashing pool was full, so no password was tested. This must not cause a delay.
#[test]
fn unverified_attempt_is_refunded() {
    let fixture = setup();
    let device = sign_in(&fixture, HOME_IP, None).unwrap();
    for device in [None, Some(device.as_str())] {
        for _ in 0..200 {
            let attempt = begin_attempt(&fixture, "anna", HOME_IP, device).unwrap();
            fixture.store.run(|tx| cancel_attempt(tx, &attempt).map(raft_store_core::TxDecision::Commit)).unwrap();
        }
    }
}

#[test]
fn delay_is_audited_once() {
    let fixture = setup();
    attack(&fixture, 1, 2 * HOUR, &["anna"]);
    attack(&fixture, 1, HOUR, &["missing"]);
    let delay_events: Vec<_> =
        fixture.events().into_iter().filter(|event| event["what"] == "sign_in.delayed").collect();
    let summaries: Vec<_> =
        delay_events.iter().map(|event| (event["object"].clone(), event["changes"]["counts"].clone())).collect();
    let anna = ANNA.to_string();
    for expected in [(&*anna, "name and network"), (&*anna, "account"), ("unknown", "name and network")] {
        let times =
            summaries.iter().filter(|(object, counts)| (object, counts) == (&expected.0.into(), &expected.1.into()));
        assert_eq!(times.count(), 1, "{expected:?}: {summaries:?}");
    }
    assert!(
        !serde_json::to_string(&delay_events).unwrap().contains("missing"),
        "the entered user name is not in the audit log"
    );
}

#[test]
fn connections_without_an_address_share_one_network() {
    let fixture = setup();
    while guess(&fixture, "anna", "no address") {}
    assert!(!guess(&fixture, "anna", "none either"));
    assert!(guess(&fixture, "anna", HOME_IP));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]
    /// Whatever attackers do, no wait exceeds the maximum delay, and every delay expires.
    #[test]
    fn no_wait_exceeds_the_maximum_delay(
        steps in prop::collection::vec((0u8..4, 0u8..3, 0u64..400), 1..60),
    ) {
        let fixture = setup();
        for (network, login, pause) in steps {
            let address = Ipv4Addr::new(203, 0, 113, network).to_string();
            let login = ["anna", "missing", "idle"][usize::from(login)];
            if let Err(throttled) = begin_attempt(&fixture, login, &address, None) {
                prop_assert!(throttled.retry_after.as_millis() <= u128::from(MAX_DELAY_MS));
            }
            fixture.advance_seconds(pause);
        }
        fixture.advance_seconds(MAX_DELAY_SECONDS);
        prop_assert!(begin_attempt(&fixture, "anna", HOME_IP, None).is_ok());
    }
}
