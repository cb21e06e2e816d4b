//! Metadata of fictitious SAML identity providers.

use anyhow::Result;

use super::{SamlKey, format_instant, signature_template};

const TOWN_PREFIXES: [&str; 10] = ["Aal", "Bor", "Cas", "Dun", "Elm", "Fal", "Gro", "Hel", "Ist", "Jör"];
const TOWN_SUFFIXES: [&str; 10] = ["berg", "by", "ford", "grad", "holm", "mont", "pol", "stad", "ton", "ville"];
/// The logo size, chosen to make an entity as large as the average one in eduGAIN.
const LOGO_BYTES: usize = 6500;

/// Returns the entity ID of the identity provider with this number. Its domain is `u{number}.example`.
#[must_use]
pub fn entity_id(number: usize) -> String {
    format!("https://idp.u{number}.example/idp")
}

/// Builds the `EntityDescriptor` of an identity provider with these keys and entity categories. Number 0 is the
/// University of Aalberg 0, and number 9 is the University of Jörberg 0.
#[must_use]
pub fn entity_descriptor(number: usize, keys: &[&SamlKey], categories: &[&str]) -> String {
    let pick = |parts: &[&'static str], index: usize| parts.get(index % 10).copied().unwrap_or_default();
    let town = format!("{}{} {}", pick(&TOWN_PREFIXES, number), pick(&TOWN_SUFFIXES, number / 10), number / 100);
    let key_descriptor = |key: &&SamlKey| {
        let base64 = key.certificate.lines().filter(|line| !line.starts_with('-')).collect::<Vec<_>>().join("\n");
        format!(
            "<KeyDescriptor><ds:KeyInfo><ds:X509Data><ds:X509Certificate>{base64}</ds:X509Certificate></ds:X509Data></ds:KeyInfo></KeyDescriptor>"
        )
    };
    let values: Vec<String> =
        categories.iter().map(|category| format!("<saml:AttributeValue>{category}</saml:AttributeValue>")).collect();
    let id = entity_id(number);
    let keys = keys.iter().map(key_descriptor).collect::<Vec<_>>().concat();
    let values = values.concat();
    let logo = "A".repeat(LOGO_BYTES);
    format!(
        r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" xmlns:ds="http://www.w3.org/2000/09/xmldsig#"
 xmlns:ui="urn:oasis:names:tc:SAML:metadata:ui" xmlns:saml="urn:oasis:names:tc:SAML:2.0:assertion" entityID="{id}">
 <Extensions><EntityAttributes xmlns="urn:oasis:names:tc:SAML:metadata:attribute">
  <saml:Attribute Name="http://macedir.org/entity-category">{values}</saml:Attribute></EntityAttributes></Extensions>
 <IDPSSODescriptor protocolSupportEnumeration="urn:mace:shibboleth:1.0 urn:oasis:names:tc:SAML:2.0:protocol">
  <Extensions><Scope xmlns="urn:mace:shibboleth:metadata:1.0" regexp="false">u{number}.example</Scope><!-- checked -->
   <ui:UIInfo><ui:DisplayName xml:lang="en">University of {town}</ui:DisplayName>
   <ui:DisplayName xml:lang="de">Universität {town} &amp; &lt;Land&gt;</ui:DisplayName>
   <ui:Logo height="16" width="16">data:image/png;base64,{logo}</ui:Logo></ui:UIInfo></Extensions>
  {keys}
  <SingleLogoutService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="{id}/logout"/>
  <SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="{id}/post"/>
  <SingleSignOnService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="{id}/sign-in"/>
 </IDPSSODescriptor>
</EntityDescriptor>
"#
    )
}

/// Builds a federation's signed metadata, which expires in `valid_seconds` seconds.
///
/// # Errors
/// When `xmlsec1` fails.
pub fn federation_metadata(
    signer: &SamlKey,
    entities: impl IntoIterator<Item = String>,
    valid_seconds: i64,
) -> Result<String> {
    let signature = signature_template("all");
    let valid_until = format_instant(valid_seconds);
    let entities = entities.into_iter().collect::<String>();
    signer.sign(&format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<md:EntitiesDescriptor xmlns:md="urn:oasis:names:tc:SAML:2.0:metadata" ID="all" validUntil="{valid_until}">
{signature}{entities}</md:EntitiesDescriptor>"#
    ))
}
