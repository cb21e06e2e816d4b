//! Imports users with their certificates, SSH keys and linked accounts, their memberships and roles, and their
//! requests.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::import::{FormerApplication, FormerPerson, Thing};
use woad_admin_api::user::{Certificate, LinkedAccount, Provider, SshKey};

use super::super::dump::{Index, Row};
use super::super::plan::{Named, secret, typed};
use super::super::{Plan, Verdict};
use super::realm::{attributes, labels};
use super::{Site, group_key, person_key};

/// The ID of the account that every installation starts with, and its password, which is published in INDIGO IAM's
/// source code.
pub(super) const FIRST_ADMINISTRATOR: &str = "73f16d93-2441-4a50-88ff-85360d78c6b5";
const FIRST_PASSWORD: &str = "password";

/// The tables with account details, indexed by row ID.
struct Parts<'a> {
    infos: Index<'a>,
    addresses: Index<'a>,
    attributes: Index<'a>,
    labels: Index<'a>,
    signatures: Index<'a>,
    applications: Index<'a>,
}

fn fields(account: Row<'_>, info: Row<'_>, parts: &Parts<'_>) -> Value {
    let one = |column: &str, more: Value| {
        let mut entry = more;
        entry.as_object_mut()?.insert("value".to_owned(), info.text(column).into());
        (!info.text(column).is_empty()).then(|| json!([entry]))
    };
    let address = parts.addresses.one(info.text("address_id")).map(|row| {
        json!([{
            "formatted": row.text("formatted"), "street": row.text("streetaddress"), "locality": row.text("locality"),
            "region": row.text("region"), "postal_code": row.text("postalcode"), "country": row.text("country"),
        }])
    });
    json!({
        "id": account.text("uuid"), "user_name": account.text("username"), "active": account.is("active"),
        "service_account": account.is("service_account"), "end_time_ms": Some(account.time("end_time")).filter(|end| *end != 0),
        "name": { "given": info.text("givenname"), "middle": info.text("middlename"), "family": info.text("familyname") },
        "emails": one("email", json!({ "kind": "work", "primary": true, "verified": info.is("emailverified") })),
        "phones": one("phonenumber", json!({})), "photos": one("picture", json!({ "kind": "photo" })), "addresses": address,
        "nick_name": info.text("nickname"), "profile_url": info.text("profile"), "website": info.text("website"),
        "gender": info.text("gender"), "birthdate": info.text("birthdate"), "locale": info.text("locale"),
        "timezone": info.text("zoneinfo"), "affiliation": info.text("affiliation"),
        "attributes": attributes(&parts.attributes, account.text("id")), "labels": labels(&parts.labels, account.text("id")),
    })
}

/// Returns an account's pending registration request, if any. Such an account is not a real account yet.
fn open_application<'a>(parts: &Parts<'a>, account: Row<'_>) -> Option<Row<'a>> {
    parts
        .applications
        .one(account.text("id"))
        .filter(|row| ["NEW", "CONFIRMED"].contains(&row.text("status")) && !account.is("active"))
}

fn certificate(row: Row<'_>) -> Certificate {
    let text = |column| row.text(column).to_owned();
    Certificate {
        subject: text("subject_dn"),
        issuer: text("issuer_dn"),
        label: text("label"),
        pem: text("certificate"),
        primary: row.is("is_primary"),
    }
}

fn linked(row: Row<'_>) -> LinkedAccount {
    let text = |column| row.text(column).to_owned();
    if row.text("idpid").is_empty() {
        return LinkedAccount { kind: Provider::Oidc, issuer: text("issuer"), subject: text("subject") };
    }
    LinkedAccount {
        kind: Provider::Saml,
        issuer: text("idpid"),
        subject: format!("{}:{}", row.text("attribute_id"), row.text("userid")),
    }
}

fn application(plan: &mut Plan, site: &Site<'_>, (account, info, request): (Row<'_>, Row<'_>, Row<'_>)) {
    let named = (&*request.place("id"), account.text("username"));
    if request.text("status") == "NEW" {
        return plan.refuse(named, "the applicant has not confirmed their email address, and must register again");
    }
    let theirs = |table| site.dump.rows(table).find(|row| row.text("account_id") == account.text("id"));
    let application = json!({
        "account": account.text("uuid"), "user_name": account.text("username"), "given": info.text("givenname"),
        "family": info.text("familyname"), "email": info.text("email"), "affiliation": info.text("affiliation"),
        "notes": request.text("notes"), "created_ms": request.time("creationtime"),
        "labels": labels(&site.dump.by("iam_reg_request_labels", "request_id"), request.text("id")),
        "certificate": theirs("iam_x509_cert").map(certificate), "linked": theirs("iam_oidc_id").or_else(|| theirs("iam_saml_id")).map(linked),
    });
    match typed::<FormerApplication>(application) {
        Ok(application) => {
            plan.add(named, format!("application:{}", request.text("uuid")), Thing::Application(Box::new(application)));
        }
        Err(why) => plan.refuse(named, why),
    }
}

fn accounts(plan: &mut Plan, site: &Site<'_>, parts: &Parts<'_>, seeds: &BTreeMap<&str, Option<Secret>>) {
    for account in site.dump.rows("iam_account") {
        let (place, id) = (account.place("id"), account.text("id"));
        let named = (place.as_str(), account.text("username"));
        let Some(info) = parts.infos.one(account.text("user_info_id")) else {
            plan.refuse(named, "iam_user_info has no row for it");
            continue;
        };
        if let Some(request) = open_application(parts, account) {
            application(plan, site, (account, info, request));
            continue;
        }
        let email = info.text("email");
        if [id, info.text("id")].iter().any(|number| email.starts_with(&format!("{number}_"))) {
            plan.say(
                Verdict::Altered,
                named,
                format!("{email} was probably generated by an upgrade of INDIGO IAM: email to it is not delivered"),
            );
        }
        let rest = FormerPerson {
            created_ms: account.time("creationtime"),
            last_login_ms: account.time("last_login_time"),
            signed_ms: parts.signatures.all(id).iter().map(|row| row.time("signature_time")).max().unwrap_or_default(),
            password_hash: secret(account.text("password")),
            known_password: secret(FIRST_PASSWORD).filter(|_| account.text("uuid") == FIRST_ADMINISTRATOR),
            second_factor: seeds.contains_key(id),
            totp_seed: seeds.get(id).cloned().flatten(),
            ..FormerPerson::default()
        };
        plan.person(named, &person_key(account), fields(account, info, parts), rest);
    }
}

/// Calls `add` for each row of a table, with the key of the row's account. `what` returns a label that distinguishes
/// the row from that account's other rows.
fn each(
    plan: &mut Plan,
    (site, parts): (&Site<'_>, &Parts<'_>),
    table: &str,
    what: impl Fn(Row<'_>) -> String,
    add: impl Fn(&mut Plan, Named<'_>, &str, Row<'_>),
) {
    let mut rows: Vec<_> = site.dump.rows(table).collect();
    // Sort so that one user's rows go into the same transaction, where they cannot conflict.
    rows.sort_by_key(|row| row.number("account_id"));
    for row in rows {
        match site.accounts.one(row.text("account_id")) {
            Some(account) if open_application(parts, account).is_some() => {}
            Some(account) => add(
                plan,
                (&row.place("id"), &format!("{}: {}", account.text("username"), what(row))),
                &person_key(account),
                row,
            ),
            None => plan.refuse((&row.place("id"), &what(row)), "its account is not in the dump"),
        }
    }
}

fn identities(plan: &mut Plan, of: (&Site<'_>, &Parts<'_>)) {
    let column = |name: &'static str| move |row: Row<'_>| row.text(name).to_owned();
    each(plan, of, "iam_x509_cert", column("subject_dn"), |plan, named, person, row| {
        plan.certificate(named, person, certificate(row));
    });
    each(plan, of, "iam_ssh_key", column("label"), |plan, named, person, row| {
        let key = SshKey {
            value: row.text("val").trim().to_owned(),
            label: row.text("label").to_owned(),
            primary: row.is("is_primary"),
        };
        plan.ssh_key(named, person, key);
    });
    each(plan, of, "iam_oidc_id", column("issuer"), |plan, named, person, row| plan.linked(named, person, linked(row)));
    each(plan, of, "iam_saml_id", column("idpid"), |plan, named, person, row| plan.linked(named, person, linked(row)));
}

fn groups_and_roles(plan: &mut Plan, of: (&Site<'_>, &Parts<'_>)) {
    let site = of.0;
    let group = |row: Row<'_>| site.groups.one(row.text("group_id"));
    let name = |row: Row<'_>| group(row).map_or("", |group| group.text("name")).to_owned();
    let key = |row: Row<'_>| group(row).map_or_else(|| "group:".to_owned(), group_key);
    each(plan, of, "iam_account_group", name, |plan, named, person, row| {
        plan.membership(named, person, &key(row));
        if row.time("end_time") != 0 {
            plan.say(
                Verdict::Altered,
                named,
                format!("without its end time {}, which INDIGO IAM never enforced", row.text("end_time")),
            );
        }
    });
    each(plan, of, "iam_group_request", name, |plan, named, person, row| {
        if row.text("status") == "PENDING" {
            let thing =
                Thing::GroupRequest { person: person.to_owned(), group: key(row), notes: row.text("notes").to_owned() };
            plan.add(named, format!("group-request:{}", row.text("uuid")), thing);
        }
    });
    let authorities = site.dump.by("iam_authority", "id");
    let authority =
        |row: Row<'_>| authorities.one(row.text("authority_id")).map_or("", |one| one.text("auth")).to_owned();
    each(plan, of, "iam_account_authority", authority, |plan, named, person, row| match authority(row).as_str() {
        "ROLE_USER" | "ROLE_PRE_AUTHENTICATED" => {}
        "ROLE_ADMIN" => plan.administrator(named, person),
        "ROLE_READER" => plan.reader(named, person),
        other => match other.strip_prefix("ROLE_GM:") {
            Some(group) => plan.manager(named, person, &format!("group:{group}")),
            None => plan.refuse(named, "Woad has no such role: assign one of its roles with woadctl role grant"),
        },
    });
}

pub(super) fn add(plan: &mut Plan, site: &Site<'_>, seeds: &BTreeMap<&str, Option<Secret>>) {
    let by_account = |table| site.dump.by(table, "account_id");
    let parts = Parts {
        infos: site.dump.by("iam_user_info", "id"),
        addresses: site.dump.by("iam_address", "id"),
        attributes: by_account("iam_account_attrs"),
        labels: by_account("iam_account_labels"),
        signatures: by_account("iam_aup_signature"),
        applications: by_account("iam_reg_request"),
    };
    accounts(plan, site, &parts, seeds);
    identities(plan, (site, &parts));
    groups_and_roles(plan, (site, &parts));
    for table in ["iam_reg_request", "iam_group_request"] {
        let decided = site.dump.rows(table).filter(|row| ["APPROVED", "REJECTED"].contains(&row.text("status")));
        plan.leave(table, decided.count(), "these requests have already been decided");
    }
    plan.leave(
        "iam_totp_mfa",
        site.dump.count("iam_totp_mfa").saturating_sub(seeds.len()),
        "these authenticator apps were never confirmed",
    );
}
