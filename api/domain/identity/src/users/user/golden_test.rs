//! Checks the stored encoding of user and group records. A difference means that the on-disk format has changed.

use prost::Message;

use super::*;
use crate::authentication::password::PasswordRecord;
use crate::golden::{compare, hex};
use crate::realms::realm::Logo;
use crate::users::group::{Group, GroupManager, Membership};

/// Returns a user with every field set.
#[expect(clippy::too_many_lines, reason = "a line for each")]
pub(crate) fn fully_populated_user() -> User {
    User {
        user_name: "alice".into(),
        status: UserStatus::Suspended.to_stored(),
        end_time_ms: 1,
        name: Some(NameParts {
            given: "Alice".into(),
            family: "Liddell".into(),
            middle: "Pleasance".into(),
            prefix: "Dr.".into(),
            suffix: "III".into(),
            formatted: "Alice Liddell".into(),
        }),
        display_name: "Alice".into(),
        nick_name: "Al".into(),
        profile_url: "https://a.example/".into(),
        title: "Queen".into(),
        user_type: "Employee".into(),
        preferred_language: "en".into(),
        locale: "en-GB".into(),
        timezone: "Europe/Rome".into(),
        emails: vec![Email {
            value: "a@a.example".into(),
            kind: "work".into(),
            display: "A".into(),
            primary: true,
            verified: true,
            provenance: Provenance::Administrator.to_stored(),
        }],
        phones: vec![Phone { value: "1".into(), kind: "mobile".into(), display: "one".into(), primary: true }],
        addresses: vec![PostalAddress {
            formatted: "1 Street".into(),
            street: "Street".into(),
            locality: "Bologna".into(),
            region: "BO".into(),
            postal_code: "40127".into(),
            country: "IT".into(),
            kind: "work".into(),
            primary: true,
        }],
        photos: vec![Photo {
            value: "https://a.example/a.png".into(),
            kind: "photo".into(),
            display: "p".into(),
            primary: true,
        }],
        external_id: "hr-1".into(),
        attributes: vec![Attribute {
            name: "site".into(),
            value: "CNAF".into(),
            provenance: Provenance::SelfService.to_stored(),
        }],
        labels: vec![Label { prefix: "hr.example".into(), name: "status".into(), value: "member".into() }],
        administrator: true,
        reader: true,
        certificates: vec![Certificate {
            proxy_expires_ms: 9,
            subject: "CN=a".into(),
            issuer: "CN=b".into(),
            label: "grid".into(),
            pem: "pem".into(),
            primary: true,
            created_ms: 2,
            modified_ms: 3,
            provenance: Provenance::Import.to_stored(),
        }],
        ssh_keys: vec![SshKey {
            value: "ssh-ed25519 AAAA".into(),
            fingerprint: "f".into(),
            label: "laptop".into(),
            primary: true,
            created_ms: 4,
            modified_ms: 5,
            provenance: Provenance::Provisioning.to_stored(),
        }],
        linked: vec![LinkedIdentity {
            kind: 1,
            issuer: "https://op.example".into(),
            subject: "114".into(),
            created_ms: 6,
            provenance: Provenance::IdentitySource.to_stored(),
        }],
        service_account: true,
        affiliation: "INFN".into(),
        website: "https://alice.example/".into(),
        gender: "female".into(),
        birthdate: "1852-05-04".into(),
        managed: Some(Box::new(super::SourceLink {
            missing: false,
            source_id: "staff".into(),
            external_id: "e-1".into(),
            login: "al".into(),
            provisioned: true,
            fields: vec!["name".into()],
            groups: vec![vec![1; 16]],
            suspended: true,
            suspended_locally: true,
            authenticated_ms: 11,
            read_ms: 12,
        })),
        aup_signed_ms: 7,
        created_ms: 8,
        modified_ms: 9,
        status_changed_ms: 10,
        enterprise: Some(EnterpriseAttributes {
            employee_number: "701984".into(),
            cost_center: "4130".into(),
            organization: "Universal Studios".into(),
            division: "Theme Park".into(),
            department: "Tour Operations".into(),
            manager: "26118915-6090-4610-87e4-49d8ca9f808d".into(),
            manager_name: "John Smith".into(),
        }),
        roles: vec![ExternalRole { value: "r".into(), kind: "app".into(), display: "R".into(), primary: true }],
        entitlements: vec![ExternalRole { value: "e".into(), kind: "app".into(), display: "E".into(), primary: true }],
        assurance: vec!["https://refeds.org/assurance/IAP/high".into()],
        home_organization: "lab.example".into(),
    }
}

#[test]
fn record_encoding_is_stable() {
    let group = Group {
        name_at_source: String::new(),
        name: "cms".into(),
        parent: vec![1; 16],
        description: "All of it".into(),
        labels: vec![Label { prefix: String::new(), name: "wlcg.optional-group".into(), value: String::new() }],
        external_id: "g-1".into(),
        source: "staff".into(),
        created_ms: 1,
        modified_ms: 2,
        attributes: vec![Attribute { name: "site".into(), value: "T1".into(), ..Attribute::default() }],
    };
    let membership =
        Membership { created_ms: 1, starts_ms: 2, expires_ms: 3, provenance: Provenance::Administrator.to_stored() };
    let records = [
        ("user", fully_populated_user().encode_to_vec()),
        ("group", group.encode_to_vec()),
        ("membership", membership.encode_to_vec()),
        ("management", GroupManager { created_ms: 1 }.encode_to_vec()),
        ("password", PasswordRecord { hash: vec![1, 2, 3], changed_ms: 4, temporary: false }.encode_to_vec()),
        ("temporary password", PasswordRecord { hash: vec![1, 2, 3], changed_ms: 4, temporary: true }.encode_to_vec()),
        ("realm logo", Logo { png: vec![1, 2, 3] }.encode_to_vec()),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("people.txt", &lines);
}
