//! Metadata of fictitious SAML identity providers.

use anyhow::Result;

use super::{SamlKey, instant, signature};

const TOWNS: [&str; 10] = ["Aal", "Bor", "Cas", "Dun", "Elm", "Fal", "Gro", "Hel", "Ist", "Jör"];
const ENDINGS: [&str; 10] = ["berg", "by", "ford", "grad", "holm", "mont", "pol", "stad", "ton", "ville"];
/// The logo size, chosen to make an entity as large as the average one in eduGAIN.
const LOGO: usize = 6500;

/// Returns the entity ID of the identity provider with this number. Its domain is `u{number}.example`.
#[must_use]
pub fn entity_id(number: usize) -> String {
    format!("https://idp.u{number}.example/idp")
}

/// Builds the `EntityDescriptor` of an identity provider with these keys and entity categories. Number 0 is the
/// University of Aalberg 0, and number 9 is the University of Jörberg 0.
#[must_use]
pub fn entity(number: usize, keys: &[&SamlKey], categories: &[&str]) -> String {
    let part = |parts: &[&'static str], place: usize| parts.get(place % 10).copied().unwrap_or_default();
    let town = format!("{}{} {}", part(&TOWNS, number), part(&ENDINGS, number / 10), number / 100);
    let key = |key: &&SamlKey| {
        let bare = key.certificate.lines().filter(|line| !line.starts_with('-')).collect::<Vec<_>>().join("\n");
        format!(
            "<KeyDescriptor><ds:KeyInfo><ds:X509Data><ds:X509Certificate>{bare}</ds:X509Certificate></ds:X509Data></ds:KeyInfo></KeyDescriptor>"
        )
    };
    let values: Vec<String> =
        categories.iter().map(|one| format!("<saml:AttributeValue>{one}</saml:AttributeValue>")).collect();
    let (id, keys, values, logo) =
        (entity_id(number), keys.iter().map(key).collect::<Vec<_>>().concat(), values.concat(), "A".repeat(LOGO));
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

/// Builds a federation's signed metadata, which expires in `ends_in` seconds.
///
/// # Errors
/// When `xmlsec1` fails.
pub fn federation(signer: &SamlKey, entities: impl IntoIterator<Item = String>, ends_in: i64) -> Result<String> {
    let (signature, until, entities) = (signature("all"), instant(ends_in), entities.into_iter().collect::<String>());
    signer.sign(&format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<md:EntitiesDescriptor xmlns:md="urn:oasis:names:tc:SAML:2.0:metadata" ID="all" validUntil="{until}">
{signature}{entities}</md:EntitiesDescriptor>"#
    ))
}
