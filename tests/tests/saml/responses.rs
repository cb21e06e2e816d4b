//! Tests the validation of SAML responses: signer, audience, validity period and encryption.

use std::io::Write as _;

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::write::DeflateEncoder;
use woad_saml::{Fault, KeyPairs, Received};
use woad_tests::saml::{self, SamlKey, Saying, encrypted};

use crate::{CONSUMER, Parties, US, about, edited, institute, with_parties};

const OAEP: &str = "rsa-oaep-mgf1p";

#[test]
fn either_signature_is_enough_and_none_is_not() -> Result<()> {
    with_parties(|it| {
        let mira = about("mira");
        let (plain, signed) = (mira.assertion(false), it.key.sign(&mira.assertion(true))?);
        for response in [
            it.response(&mira)?,
            it.key.sign(&mira.response(&plain, true))?,
            it.key.sign(&mira.response(&signed, true))?,
        ] {
            ensure!(it.accepts(&response)? == "mira");
            it.refuses(edited(&response, ">mira<", ">root<")?, "changed after")?;
        }
        it.refuses(mira.response(&plain, false), "not signed")?;
        it.refuses(mira.response(&mira.assertion(true), false), "known key")?;
        // A valid signature on the response does not compensate for an invalid one on the assertion.
        it.refuses(it.key.sign(&mira.response(&edited(&signed, ">mira<", ">root<")?, true))?, "changed after")
    })
}

#[test]
fn attributes_are_filed_under_one_name_however_they_are_called() -> Result<()> {
    with_parties(|it| {
        let target = r#"<a:NameID Format="urn:oasis:names:tc:SAML:2.0:nameid-format:persistent">t</a:NameID>"#;
        let saying = about("mira").with(&[
            ("urn:oid:2.5.4.4", "\n M\u{fc}ller &amp; <![CDATA[<Co>]]> "),
            ("urn:mace:dir:attribute-def:mail", "m@u0.example"),
            ("MAIL", "m@u0.example"),
            ("eduPersonTargetedId", target),
        ]);
        let attributes = serde_json::to_value(it.judge(it.response(&saying)?)??.attributes)?;
        let expected = serde_json::json!({
            "urn:oid:2.5.4.4": ["Müller & <Co>"], "urn:oid:0.9.2342.19200300.100.1.3": ["m@u0.example"],
            "urn:oid:1.3.6.1.4.1.5923.1.1.1.10": ["t"],
        });
        ensure!(attributes == expected, "{attributes}");
        Ok(())
    })
}

#[test]
fn a_comment_in_a_name_does_not_cut_it_short() -> Result<()> {
    with_parties(|it| {
        let response = it.response(&about("root.evil"))?;
        for cut in ["root<!-- -->.evil", "root<![CDATA[.evil]]>", "root&#46;evil"] {
            ensure!(it.accepts(&edited(&response, "root.evil", cut)?)? == "root.evil", "{cut}");
        }
        it.refuses(edited(&response, "root.evil", "root<?x .evil?>")?, "changed after")
    })
}

#[test]
fn an_unsolicited_assertion_is_refused() -> Result<()> {
    with_parties(|it| {
        // The response is not signed, so an attacker can insert a request ID.
        let response = it.written_with(r#"InResponseTo="_request""#, "")?;
        it.refuses(&response, "no request")?;
        it.refuses(edited(&response, r#"InResponseTo="_request""#, "")?, "no request")?;
        it.refuses(it.written_with("_request", "_another")?, "InResponseTo")
    })
}

#[test]
fn an_expired_or_future_assertion_is_refused_and_clocks_may_differ_by_a_minute() -> Result<()> {
    with_parties(|it| {
        let at = |ahead| it.response(&Saying { ahead, ..about("mira") });
        ensure!(it.accepts(&at(30)?)? == "mira" && it.accepts(&at(-300)?)? == "mira");
        it.refuses(at(-361)?, "expired")?;
        it.refuses(at(200)?, "not valid yet")?;
        it.refuses(it.written_with("NotOnOrAfter", "Other")?, "NotOnOrAfter")
    })
}

#[test]
fn an_assertion_for_another_audience_or_address_is_refused() -> Result<()> {
    with_parties(|it| {
        let restriction = format!("<a:AudienceRestriction><a:Audience>{US}</a:Audience></a:AudienceRestriction>");
        let another = restriction.replace(US, "https://other.example");
        it.refuses(it.written_with(&restriction, &another)?, "Audience")?;
        it.refuses(it.written_with(&restriction, &format!("{restriction}{another}"))?, "Audience")?;
        it.refuses(it.written_with(&restriction, "")?, "Audience")?;
        it.refuses(it.written_with(&restriction, &format!("{restriction}<a:Condition/>"))?, "condition")?;
        it.refuses(it.written_with(CONSUMER, "https://other.example")?, "Recipient")?;
        it.refuses(it.written_with("cm:bearer", "cm:holder-of-key")?, "bearer")?;
        it.refuses(it.written_with(&saml::entity_id(0), &saml::entity_id(1))?, "Issuer")?;
        it.refuses(edited(&it.response(&about("mira"))?, CONSUMER, "https://other.example")?, "Destination")
    })
}

#[test]
fn only_keys_from_metadata_count_each_of_them_and_whatever_its_dates() -> Result<()> {
    with_parties(|it| {
        let (expired, curve) =
            (SamlKey::of(&rcgen::PKCS_RSA_SHA256, 2001)?, SamlKey::of(&rcgen::PKCS_ECDSA_P256_SHA256, 2100)?);
        let mira = about("mira");
        let by_curve = curve.sign(&edited(&mira.assertion(true), "rsa-sha256", "ecdsa-sha256")?)?;
        let all = [mira.response(&expired.sign(&mira.assertion(true))?, false), mira.response(&by_curve, false)];
        // Each response carries the signer's certificate in its `KeyInfo`.
        all.iter().try_for_each(|response| it.refuses(response, "known key"))?;
        it.institute = institute(&[&expired, &curve, &it.key])?;
        all.iter().chain([&it.response(&mira)?]).try_for_each(|response| it.accepts(response).map(drop))
    })
}

#[test]
fn weak_algorithms_and_other_transforms_are_refused() -> Result<()> {
    with_parties(|it| {
        it.refuses(it.written_with("2001/04/xmldsig-more#rsa-sha256", "2000/09/xmldsig#rsa-sha1")?, "rsa-sha1")?;
        it.refuses(it.written_with("2001/04/xmlenc#sha256", "2000/09/xmldsig#sha1")?, "#sha1")?;
        let response = it.response(&about("mira"))?;
        let enveloped = r#"<ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/>"#;
        for (old, new, words) in [
            ("rsa-sha256", "hmac-sha256", "hmac"),
            ("2000/09/xmldsig#enveloped-signature", "TR/1999/REC-xslt-19991116", "transform"),
            ("2000/09/xmldsig#enveloped-signature", "TR/1999/REC-xpath-19991116", "transform"),
            ("2001/10/xml-exc-c14n#", "2006/12/xml-c14n11", "c14n11"),
            (enveloped, &enveloped.repeat(1000), "transform"),
            ("URI=\"#", "URI=\"file:///etc/passwd#", "does not refer"),
            ("</ds:Reference>", "</ds:Reference><ds:Reference/>", "one Reference"),
        ] {
            it.refuses(edited(&response, old, new)?, words)?;
        }
        Ok(())
    })
}

fn sealed(it: &Parties, assertion: &str, how: (&str, &str), is_signed: bool) -> Result<String> {
    let content =
        format!("<a:EncryptedAssertion>{}</a:EncryptedAssertion>", encrypted(assertion, &it.own.certificate, how)?);
    let response = about("mira").response(&content, is_signed);
    if is_signed { it.key.sign(&response) } else { Ok(response) }
}

#[test]
fn aes_gcm_is_read_and_aes_cbc_only_in_a_signed_response() -> Result<()> {
    with_parties(|it| {
        let (plain, signed) = (about("mira").assertion(false), it.key.sign(&about("mira").assertion(true))?);
        for bits in [128, 256] {
            let (gcm, cbc) = (format!("aes{bits}-gcm"), format!("aes{bits}-cbc"));
            ensure!(it.accepts(&sealed(it, &signed, (&gcm, OAEP), false)?)? == "mira");
            ensure!(it.accepts(&sealed(it, &plain, (&cbc, OAEP), true)?)? == "mira");
            it.refuses(sealed(it, &signed, (&cbc, OAEP), false)?, "AES-CBC is accepted only in a signed response")?;
        }
        // Encryption proves nothing about the sender, because anyone can encrypt to Woad's key.
        it.refuses(sealed(it, &plain, ("aes128-gcm", OAEP), false)?, "not signed")?;
        it.refuses(sealed(it, &signed, ("aes128-gcm", "rsa-1_5"), true)?, "rsa-1_5")?;
        let (response, next) = (sealed(it, &signed, ("aes128-gcm", OAEP), false)?, SamlKey::new()?.pair());
        it.keys = KeyPairs::parse(&next)?;
        it.refuses(&response, "one of our keys")?;
        it.keys = KeyPairs::parse(&format!("{next}Bag Attributes\n{}", it.own.pair()))?;
        it.accepts(&response).map(drop)
    })
}

#[test]
fn an_external_entity_is_refused() -> Result<()> {
    with_parties(|it| {
        let response = edited(&it.response(&about("mira"))?, ">mira<", ">&x;<")?;
        it.refuses(format!(r#"<!DOCTYPE r [<!ENTITY x SYSTEM "file:///etc/passwd">]>{response}"#), "DOCTYPE")?;
        it.refuses(&response, "no XML")?;
        let included = r#"<i:include xmlns:i="http://www.w3.org/2001/XInclude" href="file:///etc/passwd"/>"#;
        it.refuses(about("mira").response(included, false), "one Assertion")
    })
}

#[test]
fn a_billion_laughs_and_other_bombs_are_refused_in_little_memory() -> Result<()> {
    with_parties(|it| {
        let laughs: Vec<String> = (1..10)
            .map(|level| format!(r#"<!ENTITY l{level} "{}">"#, format!("&l{};", level - 1).repeat(10)))
            .collect();
        it.refuses(format!(r#"<!DOCTYPE r [<!ENTITY l0 "lol">{}]><r>&l9;</r>"#, laughs.concat()), "DOCTYPE")?;
        it.refuses("<a>".repeat(50_000), "64 levels")?;
        it.refuses(format!("<a>{}</a>", "<b/>".repeat(60_000)), "20,000")?;
        it.refuses(format!("<a>{}</a>", "x".repeat(1 << 20)), "256 KiB")?;
        let declared: Vec<String> = (0..127).map(|number| format!(" xmlns:p{number}='{number}'")).collect();
        it.refuses(format!("<a{}>{}</a>", declared.concat(), "<b xmlns='1'/>".repeat(9000)), "one Response")?;
        it.refuses("<a/>".encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>(), "UTF-8")?;
        let mut deflating = DeflateEncoder::new(Vec::new(), flate2::Compression::best());
        deflating.write_all(&vec![b' '; 4 << 20])?;
        let bomb = format!("SAMLRequest={}", BASE64_STANDARD.encode(deflating.finish()?).replace('+', "%2B"));
        ensure!(matches!(Received::redirected(&bomb), Err(Fault::TooLarge(_))));
        Ok(())
    })
}
