//! Tests the responses of a VO's listener to holders of real certificates.

use std::path::Path;
use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, UnixTime};
use woad_attribute_certificates::AttributeCertificate;
use woad_grid_certificates::{EndedLists, Trust};
use woad_http::{Peer, RequestContext, Services};
use woad_identity::ending::Whose;
use woad_identity::rules::{self, Renewal, RulesPatch};
use woad_identity::{Caller, VoName, voms};

use crate::testing::{World, data, vo};
use crate::{Authority, Client, Incoming, Metrics};

const SUBSET: &str = "Only a subset of the requested attributes has been returned.";

/// Requests `fqans` as the holder of this chain. Returns the FQANs in the issued certificate, and the whole response.
async fn ask(world: &World, chain: &str, fqans: &str) -> (Vec<String>, String) {
    ask_at(world.services(), chain, fqans).await
}

async fn ask_at(services: Services, chain: &str, fqans: &str) -> (Vec<String>, String) {
    let trust = Trust::open(Path::new(&data("pki/certificates")), EndedLists::Refuse, UnixTime::now()).unwrap();
    let trust = Arc::new(trust);
    let authority = Authority::new(services, Arc::new(move || Some(Arc::clone(&trust))), Metrics::new().unwrap());
    let chain: Vec<_> = CertificateDer::pem_file_iter(data(chain)).unwrap().collect::<Result<_, _>>().unwrap();
    let request = format!("GET /generate-ac?fqans={fqans} HTTP/1.1\r\nHost: localhost\r\n\r\n");
    let request = Incoming::new().push(request.as_bytes()).transpose().unwrap();
    let client = Client { chain: &chain, context: RequestContext::new(Peer::Unknown) };
    let answer = String::from_utf8(authority.answer(&vo(), &client, request).await).unwrap();
    let fqans = certificate(&answer).map_or_else(Vec::new, |der| {
        let issued = AttributeCertificate::read(&der).unwrap();
        issued.fqans.iter().map(|text| text.replace("/Capability=NULL", "").replace("/Role=NULL", "")).collect()
    });
    (fqans, answer)
}

/// Extracts the attribute certificate from a response.
fn certificate(answer: &str) -> Option<Vec<u8>> {
    let (text, _) = answer.split_once("<ac>")?.1.split_once("</ac>")?;
    Some(BASE64_STANDARD.decode(text.split_whitespace().collect::<String>()).unwrap())
}

#[tokio::test]
async fn a_proxy_is_a_use_of_the_account() {
    let services = World::new().services();
    let (fqans, answer) = ask_at(services.clone(), "proxies/proxy_rfc.pem", "").await;
    assert!(!fqans.is_empty(), "{answer}");
    assert_eq!(services.uses.take(), [(woad_test_realm::vo(), Whose::Person(crate::testing::ALICE))]);
}

/// Anyone who has a proxy's key can sign another proxy that contains any attribute certificate.
#[tokio::test]
async fn a_further_proxy_adds_nothing_to_what_those_before_name() {
    let world = World::new();
    let plain = "proxies/proxy_rfc.pem";
    let pilot = certificate(&ask(&world, plain, "/test.vo/Role=pilot").await.1).unwrap();
    let groups = certificate(&ask(&world, plain, "").await.1).unwrap();
    let held = |proxies: &[Vec<Vec<u8>>], vo: Option<&str>| {
        let vo = vo.map(|name| VoName::parse(name).unwrap());
        voms::held(proxies, vo.as_ref())
            .map(|fqans| fqans.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))
    };
    let (all, some) = ("/test.vo /test.vo/Role=pilot /test.vo/production", "/test.vo /test.vo/production");
    assert_eq!(held(&[vec![pilot.clone()]], None).as_deref(), Some(all));
    assert_eq!(held(&[vec![groups.clone(), pilot.clone()]], None).as_deref(), Some(all));
    assert_eq!(held(&[vec![pilot.clone()], vec![groups]], None).as_deref(), Some(some));
    // An unreadable attribute certificate names no FQANs and belongs to no VO.
    assert_eq!(held(&[vec![pilot.clone()], vec![vec![0]]], None).as_deref(), Some(""));
    assert_eq!(held(&[vec![pilot.clone()], vec![vec![0]]], Some("test.vo")).as_deref(), Some(all));
    assert_eq!((held(&[], None), held(&[vec![pilot]], Some("other.vo"))), (None, None));
}

#[tokio::test]
async fn a_proxy_with_attribute_certificates_gets_no_more_than_they_name() {
    let world = World::new();
    // The proxy's attribute certificate names /test.vo, /test.vo/production and the role of that group.
    let (proxy, plain) = ("proxies/vomsproxy_cserver.pem", "proxies/proxy_rfc.pem");
    let (pilot, production) = ("/test.vo/Role=pilot", "/test.vo/production/Role=production");
    let groups = ["/test.vo", "/test.vo/production"];

    let (fqans, answer) = ask(&world, plain, pilot).await;
    assert_eq!(fqans, [&[pilot], &groups[..]].concat(), "{answer}");
    assert!(!answer.contains("<warning>"), "{answer}");
    let (fqans, answer) = ask(&world, proxy, "").await;
    assert_eq!(fqans, groups, "{answer}");
    assert!(!answer.contains("<warning>"), "{answer}");
    let (fqans, answer) = ask(&world, proxy, pilot).await;
    assert_eq!(fqans, groups, "{answer}");
    assert!(answer.contains(SUBSET), "{answer}");

    // An FQAN in the proxy applies only while the user still has it.
    let (fqans, answer) = ask(&world, proxy, production).await;
    assert!(fqans.is_empty() && answer.contains("User is not authorized to request attribute"), "{answer}");
    world.join(crate::testing::ALICE, 3);
    assert_eq!(ask(&world, proxy, production).await.0, [&[production], &groups[..]].concat());

    world.set(|settings| settings.extendable_proxies = true);
    let (fqans, answer) = ask(&world, proxy, pilot).await;
    assert_eq!(fqans, [&[pilot], &groups[..]].concat(), "{answer}");
}

#[tokio::test]
async fn the_rules_of_use_are_signed_before_there_is_a_certificate() {
    let world = World::new();
    let text = Some("Be kind.".to_owned());
    let patch = RulesPatch { text, renewal: Renewal::AtOnce, ..RulesPatch::default() };
    world.decided(|tx| rules::set(tx, &woad_test_realm::vo(), &patch, &Caller::system()));
    let answer = ask(&world, "proxies/proxy_rfc.pem", "").await.1;
    assert!(answer.contains("403 Forbidden") && answer.contains("<code>FailedToSignAup</code>"), "{answer}");
    assert!(answer.contains("User alice needs to sign AUP for this organization in order to proceed."), "{answer}");
}
