//! Tests revoked certificates.

use std::fs::File;

use woad_grid_certificates::{EndedLists, ListReport, Trust};

use crate::installed::{Installed, NOW, at, certificates};
use crate::pki::{Draft, Holder, element, extension, is_authority, name, person, root, sequence};

const ISSUED: &str = "20270101000000Z";
const NEXT: &str = "20270201000000Z";

fn alice_and_bob(ca: &Holder) -> (Holder, Holder) {
    (ca.issue(person("/CN=Alice").serial(&[1])), ca.issue(person("/CN=Bob").serial(&[0, 0x80])))
}

#[test]
fn an_authority_without_a_list_lets_everybody_in_and_another_not() {
    let (first, second) = (root("/CN=First"), root("/CN=Second"));
    let installed = Installed::new(&[&first, &second]);
    installed.write("ca1.r0", &second.revocation_list(ISSUED, NEXT, &[vec![0, 0x80], vec![5]], &[]));
    let authorities = installed.load();
    let judge =
        |one: &Holder| authorities.judge(&certificates(&[one]), NOW).map(drop).map_err(|refused| refused.to_string());
    let (alice, bob) = alice_and_bob(&first);
    assert_eq!((judge(&alice), judge(&bob)), (Ok(()), Ok(())));
    let (alice, bob) = alice_and_bob(&second);
    assert_eq!((judge(&alice), judge(&bob)), (Ok(()), Err("the certificate was revoked by /CN=Second".to_owned())));
    let lists: Vec<_> = authorities.reports().map(|one| one.revocation).collect();
    assert_eq!(lists, [ListReport::Missing, ListReport::Present { next: Some(at(1_440_000)) }]);
    let findings: Vec<_> = authorities.findings().iter().map(ToString::to_string).collect();
    assert_eq!(findings, ["ca0: /CN=First has no revocation list: certificates that it has revoked are accepted"]);
}

#[test]
fn where_there_are_no_lists_at_all_one_sentence_says_so() {
    let authorities: Vec<_> = (0..5).map(|number| root(&format!("/CN=CA {number}"))).collect();
    let installed = Installed::new(&authorities.iter().collect::<Vec<_>>());
    let told = "none of 5 authorities has a revocation list: certificates that they have revoked are accepted; is fetch-crl running?";
    assert_eq!(installed.load().findings().iter().map(|one| one.text.as_str()).collect::<Vec<_>>(), [told]);
    installed.write("ca0.r0", &authorities[0].revocation_list(ISSUED, NEXT, &[], &[]));
    assert_eq!(installed.load().findings().len(), 4);
}

#[test]
fn only_the_newest_list_counts() {
    let ca = root("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let installed = Installed::new(&[&ca]);
    // This list expires in two minutes and revokes Alice by mistake.
    installed.write("ca0.r0", &ca.revocation_list(ISSUED, "20270115080200Z", &[vec![1]], &[]));
    let trust = Trust::open(installed.0.path(), EndedLists::Refuse, NOW).unwrap();
    let judge = |one: &Holder, now| {
        let judged = trust.authorities().judge(&certificates(&[one]), now);
        judged.map_or_else(|refused| refused.reason(), |_| "in")
    };
    assert_eq!((judge(&alice, NOW), judge(&bob, NOW)), ("revoked", "in"));
    assert_eq!((judge(&alice, at(121)), judge(&bob, at(121))), ("revoked", "revocation_list"));
    installed.write("ca0.r0", &ca.revocation_list("20270115080100Z", NEXT, &[vec![0, 0x80]], &[]));
    assert!(trust.refresh(at(121)).unwrap().is_some());
    assert_eq!((judge(&alice, at(121)), judge(&bob, at(121))), ("in", "revoked"));
    // An older list next to it changes nothing.
    installed.write("ca0.r1", &ca.revocation_list(ISSUED, NEXT, &[vec![1]], &[]));
    assert!(trust.refresh(at(121)).unwrap().is_some());
    assert_eq!((judge(&alice, at(121)), judge(&bob, at(121))), ("in", "revoked"));
}

#[test]
fn an_expired_list_refuses_unless_told_otherwise() {
    let ca = root("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let installed = Installed::new(&[&ca]);
    installed.write("ca0.r0", &ca.revocation_list(ISSUED, "20270110000000Z", &[vec![0, 0x80]], &[]));
    let told = "the revocation list of /CN=CA can't be used: it expired on 2027-01-10 00:00 UTC";
    assert_eq!(installed.refusal(&[&alice]), told);
    assert_eq!(
        installed.findings(),
        ["ca0: the revocation list of /CN=CA expired on 2027-01-10 00:00 UTC; is fetch-crl running?"]
    );
    let trust = Trust::open(installed.0.path(), EndedLists::Use, NOW).unwrap();
    assert!(trust.authorities().judge(&certificates(&[&alice]), NOW).is_ok());
    assert!(trust.authorities().judge(&certificates(&[&bob]), NOW).is_err());
}

#[test]
fn lists_that_expire_are_told_without_a_change_of_files() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    installed.write("ca0.r0", &ca.revocation_list(ISSUED, "20270115080200Z", &[], &[]));
    let trust = Trust::open(installed.0.path(), EndedLists::Refuse, NOW).unwrap();
    assert_eq!(trust.refresh(at(120)).unwrap(), None);
    let findings = trust.refresh(at(121)).unwrap().unwrap();
    let ended = "ca0: the revocation list of /CN=CA expired on 2027-01-15 08:02 UTC; is fetch-crl running?";
    assert_eq!(findings.iter().map(ToString::to_string).collect::<Vec<_>>(), [ended]);
    assert_eq!(trust.refresh(at(122)).unwrap(), None);
}

#[test]
fn a_list_that_cannot_be_used_refuses_its_authority_alone() {
    let (ca, other) = (root("/CN=CA"), root("/CN=Other"));
    let (alice, _) = alice_and_bob(&ca);
    let (also, _) = alice_and_bob(&other);
    let whole = ca.revocation_list(ISSUED, NEXT, &[vec![9]], &[]);
    let scope =
        |value: &[u8]| ca.revocation_list(ISSUED, NEXT, &[], &[extension("2.5.29.28", true, &sequence(&[value]))]);
    let namesake = root("/CN=CA");
    for (list, told) in [
        (whole[..whole.len() - 40].to_vec(), "it can't be read, or is cut off"),
        (Vec::new(), "it can't be read, or is cut off"),
        (b"<html>404</html>".to_vec(), "it can't be read, or is cut off"),
        (namesake.revocation_list(ISSUED, NEXT, &[], &[]), "its signature is not the authority's"),
        (scope(&[0x82, 1, 0xff]), "it tells only of some certificates"),
        (scope(&[0x84, 1, 0xff]), "it tells only of some certificates"),
        (
            ca.revocation_list(ISSUED, NEXT, &[], &[extension("2.5.29.27", true, &[2, 1, 1])]),
            "it tells only of some certificates",
        ),
    ] {
        let installed = Installed::new(&[&ca, &other]);
        installed.write("ca0.r0", &list);
        assert_eq!(installed.refusal(&[&alice]), format!("the revocation list of /CN=CA can't be used: {told}"));
        assert!(installed.judge(&[&also]).is_ok(), "{told}");
        let refused = "ca0: /CN=CA has no revocation list that can be used: its users are refused".to_owned();
        assert_eq!(installed.findings(), [refused, format!("ca0.r0: is not used as a revocation list: {told}")]);
        // With a usable list, the CA's users are accepted again.
        installed.write("ca0.r1", &whole);
        assert!(installed.judge(&[&alice]).is_ok());
        assert_eq!(installed.findings(), [format!("ca0.r0: is not used as a revocation list: {told}")]);
    }
    // These lists cover all certificates that matter here.
    for list in [
        scope(&[0x81, 1, 0xff]),
        scope(&element(0xa0, &[b"\xa0\x03\x86\x01x"])),
        ca.revocation_list(ISSUED, "", &[], &[]),
    ] {
        let installed = Installed::new(&[&ca]);
        installed.write("ca0.r0", &list);
        assert!(installed.judge(&[&alice]).is_ok(), "{:?}", installed.findings());
    }
}

#[test]
fn a_list_without_end_is_not_read_to_its_end() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    File::create(installed.0.path().join("ca0.r0")).unwrap().set_len(1 << 40).unwrap();
    let told = [
        "ca0: /CN=CA has no revocation list that can be used: its users are refused",
        "ca0.r0: can't be read: is larger than 64 MiB",
        "ca0.r0: is not used as a revocation list: it can't be read, or is cut off",
    ];
    assert_eq!(installed.findings(), told);
}

#[test]
fn a_revoked_authority_takes_its_users_along() {
    let top = root("/CN=Root");
    let low = top.issue(Draft::new(name("/CN=Low")).with(is_authority(None)).serial(&[3]));
    let alice = low.issue(person("/CN=Alice"));
    for installed in [Installed::new(&[&top]), Installed::new(&[&top, &low])] {
        assert!(installed.judge(&[&alice, &low]).is_ok());
        installed.write("ca0.r0", &top.revocation_list(ISSUED, NEXT, &[vec![3]], &[]));
        assert_eq!(
            installed.refusal(&[&alice, &low]),
            "the certificate of the authority /CN=Low was revoked by /CN=Root"
        );
    }
}

#[test]
fn a_list_may_have_many_entries() {
    let ca = root("/CN=CA");
    let (alice, bob) = alice_and_bob(&ca);
    let installed = Installed::new(&[&ca]);
    let revoked: Vec<_> = (0..100_000_u32).map(|number| [&[0x40][..], &number.to_be_bytes()].concat()).collect();
    installed.write("ca0.r0", &ca.revocation_list(ISSUED, NEXT, &[&revoked[..], &[vec![0, 0x80]]].concat(), &[]));
    let trust = Trust::open(installed.0.path(), EndedLists::Refuse, NOW).unwrap();
    assert!(trust.authorities().judge(&certificates(&[&alice]), NOW).is_ok());
    assert!(trust.authorities().judge(&certificates(&[&bob]), NOW).is_err());
}
