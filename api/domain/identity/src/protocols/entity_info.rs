//! The description of a realm that its SAML and OpenID Federation metadata publish.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_saml::{Contact, EntityInfo, EntityLogo, category};

use crate::realms::realm::{self, Realms};
use crate::tokens::discovery::endpoint_url;

/// Describes a realm. `categories` is the setting with the entity categories of the role that is described.
///
/// # Errors
/// When storage fails.
pub fn load(read: &dyn Read, realm: &StoredRecord<Realms>, categories: &str) -> Result<EntityInfo, AbortError> {
    let row = &realm.row;
    let display_name = if row.display_name.is_empty() { realm.key.to_string() } else { row.display_name.clone() };
    let logo = realm::get_logo(read, &realm.key)?.and_then(|stored| {
        let [width, height] = stored.row.dimensions()?;
        Some(EntityLogo { url: endpoint_url(&row.issuer, "/woad/logo"), width, height })
    });
    let contacts = [
        ("technical", &row.technical_contact),
        ("administrative", &row.administrative_contact),
        ("support", &row.support_mail),
        (Contact::SECURITY, &row.security_contact),
    ];
    let contacts = contacts.into_iter().filter(|(_, email)| !email.is_empty());
    Ok(EntityInfo {
        operator_name: if row.operator_name.is_empty() { display_name.clone() } else { row.operator_name.clone() },
        display_name,
        description: row.service_description.clone(),
        information_url: row.information_url.clone(),
        privacy_url: row.privacy_url.clone(),
        error_url: row.support_url.clone(),
        logo,
        operator_url: row.operator_url.clone(),
        contacts: contacts.map(|(kind, email)| Contact { kind: kind.to_owned(), email: email.clone() }).collect(),
        categories: category::list_declared(categories),
    })
}
