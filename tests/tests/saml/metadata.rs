//! Tests SAML metadata as federations sign it.

use anyhow::{Result, ensure};
use woad_saml::{Fault, certificate, metadata};
use woad_tests::saml::{self, entity, federation, signature};

use crate::{edited, with_parties};

/// Returns the entity ID of each usable entity, and the reason for each one that is skipped.
fn read(document: &str) -> Result<Vec<String>> {
    let mut all = Vec::new();
    metadata::read(document.as_bytes(), saml::now(), |found| {
        all.push(found.map_or_else(|unusable| unusable.why, |one| one.entity_id));
        true
    })?;
    Ok(all)
}

#[test]
fn metadata_count_only_whole_signed_and_in_time() -> Result<()> {
    with_parties(|it| {
        let verify = |document: &str| {
            metadata::verify(document.as_bytes(), &certificate::in_pem(&it.key.certificate), saml::now())
        };
        let entities = || (0..3).map(|number| entity(number, &[&it.own], &[]));
        let good = federation(&it.key, entities(), 600)?;
        ensure!(verify(&good)?.is_some_and(|end| end > saml::now()) && verify(&good.replace('\n', "\r\n")).is_ok());
        ensure!(verify(&edited(&good, "u2.example", "u3.example")?) == Err(Fault::Digest));
        ensure!(verify(&federation(&it.own, entities(), 600)?) == Err(Fault::Signature));
        ensure!(verify(&federation(&it.key, entities(), -1)?) == Err(Fault::Expired));
        ensure!(verify(&entity(0, &[&it.key], &[])) == Err(Fault::Unsigned));
        ensure!(verify("<!DOCTYPE html><html></html>") == Err(Fault::Doctype));
        ensure!(verify(&good[..good.len() - 30]).is_err() && verify(&format!("{good}{good}")).is_err());
        // Content that the signature does not cover is not read.
        let smuggled = edited(
            &good,
            "</ds:Signature>",
            &format!("<ds:Object>{}</ds:Object></ds:Signature>", entity(9, &[&it.own], &[])),
        )?;
        ensure!(verify(&smuggled).is_ok() && read(&smuggled)? == [0, 1, 2].map(saml::entity_id));
        Ok(())
    })
}

#[test]
fn metadata_are_read_as_other_tools_sign_and_nest_them() -> Result<()> {
    with_parties(|it| {
        let signature = edited(&signature(""), "URI=\"#\"", "URI=\"\"")?;
        let signature = edited(&signature, "2001/10/xml-exc-c14n#", "TR/2001/REC-xml-c14n-20010315")?;
        let signature = edited(
            &signature,
            "Algorithm=\"http://www.w3.org/2001/10/xml-exc-c14n#",
            "Algorithm=\"http://www.w3.org/2001/10/xml-exc-c14n#WithComments",
        )?;
        let one = |number| entity(number, &[&it.own], &[]);
        let content = [
            format!("<EntitiesDescriptor>{}</EntitiesDescriptor>", one(0)),
            format!(r#"<EntitiesDescriptor validUntil="2001-01-01T00:00:00">{}</EntitiesDescriptor>"#, one(1)),
            one(2).replace("IDPSSODescriptor", "SPSSODescriptor"),
            one(3).replace("Location=\"https:", "Location=\"javascript:"),
            entity(4, &[], &[]),
        ];
        let root = r#"<EntitiesDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" xmlns:xsd="urn:x" xmlns:unused="urn:y">"#;
        let signed =
            it.key.sign(&format!("{root}\n<!-- by -->{signature}{}</EntitiesDescriptor>", content.concat()))?;
        metadata::verify(signed.as_bytes(), &certificate::in_pem(&it.key.certificate), saml::now())?;
        let expected = [
            &saml::entity_id(0),
            "its validUntil has passed",
            "it has no https address for sign-in by HTTP-Redirect",
            "it has no signing certificate",
        ];
        ensure!(read(&signed)? == expected, "{:?}", read(&signed));
        Ok(())
    })
}
