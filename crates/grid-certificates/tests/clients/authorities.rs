//! Tests which certificates chain to an installed CA.

use woad_grid_certificates::{Authorities, EndedLists, Trust};

use crate::installed::{Installed, NOW, at, certificates};
use crate::pki::{
    BMP, Draft, Holder, INHERIT_ALL, PRINTABLE, UTF8, is_authority, name, name_as, person, proxy_information, purposes,
    root,
};

const CLIENT: &str = "1.3.6.1.5.5.7.3.2";
const SERVER: &str = "1.3.6.1.5.5.7.3.1";

#[test]
fn a_person_of_an_installed_authority_gets_in() {
    let ca = root("/C=IT/CN=Grid CA");
    let alice = ca.issue(person("/C=IT/CN=Alice").serial(&[0, 0xff]));
    let found = Installed::new(&[&ca]).judge(&[&alice]).unwrap();
    assert_eq!((found.subject.der(), found.issuer.der()), (&alice.subject[..], &ca.subject[..]));
    assert_eq!((found.certificate, found.serial), (alice.der, vec![0, 0xff]));
    assert_eq!((found.proxies, found.limited), (0, false));
    assert_eq!((found.not_after, found.ends), (at(93_456_000), at(93_456_000)));
}

#[test]
fn without_the_authority_nobody_gets_in() {
    let ca = root("/C=IT/CN=Grid CA");
    let namesake = root("/C=IT/CN=Grid CA");
    let alice = ca.issue(person("/C=IT/CN=Alice"));
    let other = Installed::new(&[&root("/C=FR/CN=Other CA")]);
    assert_eq!(other.refusal(&[&alice]), "unknown authority /C=IT/CN=Grid CA");
    // Sending her own root along makes no difference.
    assert_eq!(other.refusal(&[&alice, &ca]), "unknown authority /C=IT/CN=Grid CA");
    let wrong = "the certificate has a wrong signature: it is not by the key of /C=IT/CN=Grid CA";
    assert_eq!(Installed::new(&[&namesake]).refusal(&[&alice]), wrong);
    assert_eq!(Installed::new(&[&ca]).refusal(&[]), "no certificate was presented");
}

#[test]
fn authorities_between_may_be_sent_or_installed() {
    let top = root("/C=IT/CN=Root");
    let middle = top.issue(Draft::new(name("/C=IT/CN=Middle")).with(is_authority(None)));
    let low = middle.issue(Draft::new(name("/C=IT/CN=Low")).with(is_authority(None)));
    let alice = low.issue(person("/C=IT/CN=Alice"));
    let installed = Installed::new(&[&top]);
    assert!(installed.judge(&[&alice, &low, &middle]).is_ok());
    assert!(installed.judge(&[&alice, &middle, &top, &low]).is_ok());
    assert_eq!(installed.refusal(&[&alice, &low]), "unknown authority /C=IT/CN=Middle");
    assert!(Installed::new(&[&low]).judge(&[&alice]).is_ok());
}

#[test]
fn certificates_that_lead_nowhere_are_ignored() {
    let ca = root("/C=IT/CN=Grid CA");
    let alice = ca.issue(person("/C=IT/CN=Alice"));
    let installed = Installed::new(&[&ca]);
    // The policy of the extra CA certificate would exclude her if it were applied.
    let stranger = root("/C=US/CN=Nobody's root");
    let above = stranger.issue(Draft::new(name("/C=IT/CN=Grid CA")).with(is_authority(None)).of_key(&ca.key));
    let mut unreadable = stranger.clone();
    unreadable.der = b"\x30\x03\x02\x01\x05".to_vec().into();
    for more in [&[][..], &[&ca], &[&stranger], &[&above, &stranger], &[&unreadable, &ca]] {
        let chain = [&[&alice], more].concat();
        assert_eq!(installed.judge(&chain).unwrap().subject.to_string(), "/C=IT/CN=Alice");
    }
    // If an unparsable certificate may be the missing one, the error says so.
    let unknown = Installed::new(&[&stranger]).refusal(&[&alice, &unreadable]);
    assert_eq!(unknown, "certificate 2 of those presented can't be read: no certificate in DER");
}

#[test]
fn no_authority_signs_in_the_name_of_another() {
    let (ca, other) = (root("/C=IT/CN=Grid CA"), root("/C=FR/CN=Other CA"));
    let authority = |by: &Holder, text| by.issue(Draft::new(name(text)).with(is_authority(None)));
    let namesake = authority(&other, "/C=IT/CN=Grid CA");
    let (alice, below) = (namesake.issue(person("/C=IT/CN=Alice")), authority(&namesake, "/C=IT/CN=Low"));
    let installed = Installed::new(&[&ca, &other]);
    let told = "the certificate has a wrong signature: it is not by the key of /C=IT/CN=Grid CA";
    assert_eq!(installed.refusal(&[&alice, &namesake]), told);
    let alice = below.issue(person("/C=IT/CN=Alice"));
    let told =
        "the certificate of the authority /C=IT/CN=Low has a wrong signature: it is not by the key of /C=IT/CN=Grid CA";
    assert_eq!(installed.refusal(&[&alice, &below, &namesake]), told);
}

#[test]
fn texts_count_and_not_their_encoding() {
    let key = crate::pki::new_key();
    let spelled = |tag, text| Draft::new(name_as(tag, text)).with(is_authority(None)).of_key(&key).sign_itself();
    let ca = spelled(PRINTABLE, "/C=IT/O=Test Grid/CN=Grid CA");
    let alice = ca.issue(person("/C=IT/O=Test Grid/CN=Alice"));
    for (tag, text) in [
        (UTF8, "/C=IT/O=Test Grid/CN=Grid CA"),
        (BMP, "/C=IT/O=Test Grid/CN=Grid CA"),
        (UTF8, "/C=IT/O= test  grid/CN=GRID CA"),
    ] {
        assert!(Installed::new(&[&spelled(tag, text)]).judge(&[&alice]).is_ok(), "{tag} {text}");
    }
    for text in ["/C=IT/O=TestGrid/CN=Grid CA", "/O=Test Grid/C=IT/CN=Grid CA", "/C=IT/O=Test Grid/CN=Grid CA/CN=1"] {
        let unknown = "unknown authority /C=IT/O=Test Grid/CN=Grid CA";
        assert_eq!(Installed::new(&[&spelled(UTF8, text)]).refusal(&[&alice]), unknown, "{text}");
    }
}

#[test]
fn times_of_all_certificates_count() {
    let (past, future) = (("20250101000000Z", "20270110000000Z"), ("20270116000000Z", "20300101000000Z"));
    let authority =
        |(from, until)| Draft::new(name("/CN=CA")).with(is_authority(None)).valid(from, until).sign_itself();
    let ca = root("/CN=CA");
    let alice = |(from, until)| ca.issue(person("/CN=Alice").valid(from, until));
    let installed = Installed::new(&[&ca]);
    assert_eq!(installed.refusal(&[&alice(past)]), "the certificate expired on 2027-01-10 00:00 UTC");
    let early = "the certificate is valid only from 2027-01-16 00:00 UTC on: are the clocks right?";
    assert_eq!(installed.refusal(&[&alice(future)]), early);
    // A few minutes of clock skew are tolerated.
    assert!(installed.judge(&[&alice(("20270115080400Z", "20300101000000Z"))]).is_ok());
    assert!(installed.judge(&[&alice(("20270115080600Z", "20300101000000Z"))]).is_err());
    assert!(installed.judge(&[&alice(("20270115080200Z", "20270115080100Z"))]).is_err(), "it ends before it begins");

    let old = authority(past);
    let of_old = old.issue(person("/CN=Alice"));
    let told = "the certificate of the authority /CN=CA expired on 2027-01-10 00:00 UTC";
    assert_eq!(Installed::new(&[&old]).refusal(&[&of_old]), told);
    let proxy = alice(("20260101000000Z", "20300101000000Z"));
    let proxy = (
        proxy
            .issue(Draft::new(name("/CN=Alice/CN=1")).with(proxy_information(INHERIT_ALL, None)).valid(past.0, past.1)),
        proxy,
    );
    assert_eq!(installed.refusal(&[&proxy.0, &proxy.1]), "the proxy certificate expired on 2027-01-10 00:00 UTC");
}

#[test]
fn a_renewed_authority_replaces_the_old_one() {
    let old =
        Draft::new(name("/CN=CA")).with(is_authority(None)).valid("20200101000000Z", "20270115090000Z").sign_itself();
    let new = Draft::new(name("/CN=CA")).with(is_authority(None)).of_key(&old.key).sign_itself();
    let alice = old.issue(person("/CN=Alice"));
    let installed = Installed::new(&[&old]);
    let trust = Trust::open(installed.0.path(), EndedLists::Refuse, NOW).unwrap();
    let ends = |authorities: &Authorities| authorities.reports().map(|one| one.ends).collect::<Vec<_>>();
    // `voms-proxy-init2` also sends the root, in its old or its new version.
    let judge = |now| {
        let authorities = trust.authorities();
        [&[&alice][..], &[&alice, &old], &[&alice, &new]]
            .map(|chain| authorities.judge(&certificates(chain), now).is_ok())
    };
    assert_eq!(ends(&trust.authorities()), [at(3600)]);
    assert_eq!((judge(NOW), judge(at(3601))), ([true; 3], [false; 3]));
    installed.write("ca0.0", &new.der);
    trust.refresh(at(3601)).unwrap().unwrap();
    assert_eq!(ends(&trust.authorities()), [at(93_456_000)]);
    assert_eq!(judge(at(3601)), [true; 3]);
    // If both are installed, the valid one is used.
    installed.write("ca0.1", &old.der);
    trust.refresh(at(3601)).unwrap().unwrap();
    assert_eq!((ends(&trust.authorities()).len(), judge(at(3601))), (1, [true; 3]));
}

#[test]
fn a_certificate_serves_what_it_was_issued_for() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    let authorities = installed.load();
    for (purpose, as_client, as_host) in [
        (&[CLIENT][..], true, true),
        (&[CLIENT, SERVER], true, true),
        (&["2.5.29.37.0"], true, true),
        (&[SERVER], false, true),
        (&["1.3.6.1.5.5.7.3.3"], false, false),
    ] {
        let host = [ca.issue(person("/CN=voms.example").with(purposes(purpose))).der];
        let client = authorities.judge(&host, NOW).map(drop).map_err(|refused| refused.to_string());
        let refused = || "the certificate was not issued for clients".to_owned();
        assert_eq!(client, if as_client { Ok(()) } else { Err(refused()) }, "{purpose:?}");
        assert_eq!(authorities.judge_host(&host, NOW).is_ok(), as_host, "{purpose:?}");
    }
    let authority = ca.issue(Draft::new(name("/CN=Lower CA")).with(is_authority(None)));
    assert_eq!(installed.judge(&[&authority]).unwrap_err().reason(), "purpose");
}

#[test]
fn who_is_no_authority_vouches_for_nobody() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    let bob = ca.issue(person("/CN=Bob"));
    let by_bob = bob.issue(person("/CN=Alice"));
    assert_eq!(installed.refusal(&[&by_bob, &bob]), "/CN=Alice was signed by /CN=Bob, who is no authority");
    // With a path length of 0, a CA may have users below it but no further CAs.
    let high = ca.issue(Draft::new(name("/CN=High")).with(is_authority(Some(0))));
    let low = high.issue(Draft::new(name("/CN=Low")).with(is_authority(None)));
    let (of_high, of_low) = (high.issue(person("/CN=Alice")), low.issue(person("/CN=Alice")));
    assert!(installed.judge(&[&of_high, &high]).is_ok());
    assert_eq!(installed.refusal(&[&of_low, &low, &high]), "there are more authorities below /CN=High than it allows");
}

#[test]
fn critical_extensions_have_to_be_understood() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    let with =
        |id, critical, value: &[u8]| ca.issue(person("/CN=Alice").with(crate::pki::extension(id, critical, value)));
    let policies = b"\x30\x05\x30\x03\x06\x01\x2a";
    assert!(
        installed.judge(&[&with("2.5.29.32", true, policies)]).is_ok(),
        "authorities of the grid mark their policy so"
    );
    assert!(installed.judge(&[&with("1.2.3.4", false, b"\x05\x00")]).is_ok());
    let told = "the certificate has an unknown critical extension (1.2.3.4)";
    assert_eq!(installed.refusal(&[&with("1.2.3.4", true, b"\x05\x00")]), told);
}
