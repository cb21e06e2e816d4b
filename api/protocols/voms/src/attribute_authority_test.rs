//! Tests the responses of a VO's listener to holders of real certificates.

use std::path::Path;
use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, UnixTime};
use woad_attribute_certificates::AttributeCertificate;
use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy};
use woad_http::{Peer, RequestContext, Services};
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::protocols::voms;
use woad_identity::{Caller, VoName};

use crate::testing::{Fixture, test_data_path, vo};
use crate::{AttributeAuthority, ClientInfo, RequestParser, VomsMetrics};

const SUBSET_WARNING: &str = "Only a subset of the requested attributes has been returned.";

/// Requests `fqans` as the holder of this chain. Returns the FQANs in the issued certificate, and the whole response.
async fn request_fqans(fixture: &Fixture, chain: &str, fqans: &str) -> (Vec<String>, String) {
    request_fqans_with(fixture.services(), chain, fqans).await
}

async fn request_fqans_with(services: Services, chain: &str, fqans: &str) -> (Vec<String>, String) {
    let trust =
        CaTrustStore::open(Path::new(&test_data_path("pki/certificates")), ExpiredCrlPolicy::Reject, UnixTime::now())
            .unwrap();
    let trust = Arc::new(trust);
    let authority =
        AttributeAuthority::new(services, Arc::new(move || Some(Arc::clone(&trust))), VomsMetrics::new().unwrap());
    let chain: Vec<_> =
        CertificateDer::pem_file_iter(test_data_path(chain)).unwrap().collect::<Result<_, _>>().unwrap();
    let request = format!("GET /generate-ac?fqans={fqans} HTTP/1.1\r\nHost: localhost\r\n\r\n");
    let request = RequestParser::new().push(request.as_bytes()).transpose().unwrap();
    let client = ClientInfo { chain: &chain, context: RequestContext::new(Peer::Unknown) };
    let response = String::from_utf8(authority.respond(&vo(), &client, request).await).unwrap();
    let fqans = extract_certificate(&response).map_or_else(Vec::new, |der| {
        let issued = AttributeCertificate::from_der(&der).unwrap();
        issued.fqans.iter().map(|text| text.replace("/Capability=NULL", "").replace("/Role=NULL", "")).collect()
    });
    (fqans, response)
}

/// Extracts the attribute certificate from a response.
fn extract_certificate(response: &str) -> Option<Vec<u8>> {
    let (text, _) = response.split_once("<ac>")?.1.split_once("</ac>")?;
    Some(BASE64_STANDARD.decode(text.split_whitespace().collect::<String>()).unwrap())
}

#[tokio::test]
async fn issuing_a_proxy_records_account_use() {
    let services = Fixture::new().services();
    let (fqans, response) = request_fqans_with(services.clone(), "proxies/proxy_rfc.pem", "").await;
    assert!(!fqans.is_empty(), "{response}");
    assert_eq!(services.activity.drain(), [(woad_test_realm::vo(), LifecycleSubject::User(crate::testing::ALICE))]);
}

/// Anyone who has a proxy's key can sign another proxy that contains any attribute certificate.
#[tokio::test]
async fn delegated_proxy_cannot_add_attributes_to_earlier_ones() {
    let fixture = Fixture::new();
    let plain_proxy = "proxies/proxy_rfc.pem";
    let pilot = extract_certificate(&request_fqans(&fixture, plain_proxy, "/test.vo/Role=pilot").await.1).unwrap();
    let groups = extract_certificate(&request_fqans(&fixture, plain_proxy, "").await.1).unwrap();
    let fqans_of = |proxies: &[Vec<Vec<u8>>], vo: Option<&str>| {
        let vo = vo.map(|name| VoName::parse(name).unwrap());
        voms::proxy_fqans(proxies, vo.as_ref())
            .map(|fqans| fqans.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))
    };
    let all_fqans = "/test.vo /test.vo/Role=pilot /test.vo/production";
    let group_fqans = "/test.vo /test.vo/production";
    assert_eq!(fqans_of(&[vec![pilot.clone()]], None).as_deref(), Some(all_fqans));
    assert_eq!(fqans_of(&[vec![groups.clone(), pilot.clone()]], None).as_deref(), Some(all_fqans));
    assert_eq!(fqans_of(&[vec![pilot.clone()], vec![groups]], None).as_deref(), Some(group_fqans));
    // An unreadable attribute certificate names no FQANs and belongs to no VO.
    assert_eq!(fqans_of(&[vec![pilot.clone()], vec![vec![0]]], None).as_deref(), Some(""));
    assert_eq!(fqans_of(&[vec![pilot.clone()], vec![vec![0]]], Some("test.vo")).as_deref(), Some(all_fqans));
    assert_eq!((fqans_of(&[], None), fqans_of(&[vec![pilot]], Some("other.vo"))), (None, None));
}

#[tokio::test]
async fn proxy_with_attribute_certificates_is_limited_to_their_fqans() {
    let fixture = Fixture::new();
    // The proxy's attribute certificate names /test.vo, /test.vo/production and the role of that group.
    let proxy = "proxies/vomsproxy_cserver.pem";
    let plain_proxy = "proxies/proxy_rfc.pem";
    let pilot = "/test.vo/Role=pilot";
    let production = "/test.vo/production/Role=production";
    let groups = ["/test.vo", "/test.vo/production"];

    let (fqans, response) = request_fqans(&fixture, plain_proxy, pilot).await;
    assert_eq!(fqans, [&[pilot], &groups[..]].concat(), "{response}");
    assert!(!response.contains("<warning>"), "{response}");
    let (fqans, response) = request_fqans(&fixture, proxy, "").await;
    assert_eq!(fqans, groups, "{response}");
    assert!(!response.contains("<warning>"), "{response}");
    let (fqans, response) = request_fqans(&fixture, proxy, pilot).await;
    assert_eq!(fqans, groups, "{response}");
    assert!(response.contains(SUBSET_WARNING), "{response}");

    // An FQAN in the proxy applies only while the user still has it.
    let (fqans, response) = request_fqans(&fixture, proxy, production).await;
    assert!(fqans.is_empty() && response.contains("User is not authorized to request attribute"), "{response}");
    fixture.add_member(crate::testing::ALICE, 3);
    assert_eq!(request_fqans(&fixture, proxy, production).await.0, [&[production], &groups[..]].concat());

    fixture.update_vo(|settings| settings.extendable_proxies = true);
    let (fqans, response) = request_fqans(&fixture, proxy, pilot).await;
    assert_eq!(fqans, [&[pilot], &groups[..]].concat(), "{response}");
}

#[tokio::test]
async fn aup_must_be_signed_before_a_certificate_is_issued() {
    let fixture = Fixture::new();
    let text = Some("Be kind.".to_owned());
    let patch = AupPatch { text, renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
    fixture.run_operation(|tx| aup::set(tx, &woad_test_realm::vo(), &patch, &Caller::system()));
    let response = request_fqans(&fixture, "proxies/proxy_rfc.pem", "").await.1;
    assert!(response.contains("403 Forbidden") && response.contains("<code>FailedToSignAup</code>"), "{response}");
    assert!(response.contains("User alice needs to sign AUP for this organization in order to proceed."), "{response}");
}
