//! Imports users with their certificates, SSH keys and linked accounts, their memberships and roles, and their
//! requests.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::import::{ImportRecordKind, ImportedRegistration, ImportedUser};
use woad_admin_api::user::{Certificate, LinkedAccount, ProviderProtocol, SshKey};

use super::super::dump::{DumpRow, RowIndex};
use super::super::plan::{RowRef, non_empty_secret, parse_typed};
use super::super::{ImportPlan, RowVerdict};
use super::labels::{map_attributes, map_labels};
use super::{IndigoDatabase, group_key, user_key};

/// The ID of the account that every installation starts with.
pub(super) const DEFAULT_ADMIN_ID: &str = "73f16d93-2441-4a50-88ff-85360d78c6b5";
/// The password of the default account, which is published in INDIGO IAM's source code.
const DEFAULT_ADMIN_PASSWORD: &str = "password";

/// The tables with account details, indexed by row ID.
struct AccountTables<'a> {
    user_infos: RowIndex<'a>,
    addresses: RowIndex<'a>,
    attributes: RowIndex<'a>,
    labels: RowIndex<'a>,
    aup_signatures: RowIndex<'a>,
    registration_requests: RowIndex<'a>,
}

fn map_fields(account: DumpRow<'_>, info: DumpRow<'_>, tables: &AccountTables<'_>) -> Value {
    let single_entry_list = |column: &str, extra: Value| {
        let mut entry = extra;
        entry.as_object_mut()?.insert("value".to_owned(), info.text(column).into());
        (!info.text(column).is_empty()).then(|| json!([entry]))
    };
    let address = tables.addresses.find_first(info.text("address_id")).map(|row| {
        json!([{
            "formatted": row.text("formatted"), "street": row.text("streetaddress"), "locality": row.text("locality"),
            "region": row.text("region"), "postal_code": row.text("postalcode"), "country": row.text("country"),
        }])
    });
    json!({
        "id": account.text("uuid"), "user_name": account.text("username"), "active": account.is_true("active"),
        "service_account": account.is_true("service_account"), "end_time_ms": Some(account.timestamp_ms("end_time")).filter(|end| *end != 0),
        "name": { "given": info.text("givenname"), "middle": info.text("middlename"), "family": info.text("familyname") },
        "emails": single_entry_list("email", json!({ "kind": "work", "primary": true, "verified": info.is_true("emailverified") })),
        "phones": single_entry_list("phonenumber", json!({})), "photos": single_entry_list("picture", json!({ "kind": "photo" })), "addresses": address,
        "nick_name": info.text("nickname"), "profile_url": info.text("profile"), "website": info.text("website"),
        "gender": info.text("gender"), "birthdate": info.text("birthdate"), "locale": info.text("locale"),
        "timezone": info.text("zoneinfo"), "affiliation": info.text("affiliation"),
        "attributes": map_attributes(&tables.attributes, account.text("id")), "labels": map_labels(&tables.labels, account.text("id")),
    })
}

/// Returns an account's pending registration request, if any. Such an account is not a real account yet.
fn find_pending_registration<'a>(tables: &AccountTables<'a>, account: DumpRow<'_>) -> Option<DumpRow<'a>> {
    tables
        .registration_requests
        .find_first(account.text("id"))
        .filter(|row| ["NEW", "CONFIRMED"].contains(&row.text("status")) && !account.is_true("active"))
}

fn map_certificate(row: DumpRow<'_>) -> Certificate {
    let column_text = |column| row.text(column).to_owned();
    Certificate {
        subject: column_text("subject_dn"),
        issuer: column_text("issuer_dn"),
        label: column_text("label"),
        pem: column_text("certificate"),
        primary: row.is_true("is_primary"),
    }
}

fn map_linked_account(row: DumpRow<'_>) -> LinkedAccount {
    let column_text = |column| row.text(column).to_owned();
    if row.text("idpid").is_empty() {
        return LinkedAccount {
            kind: ProviderProtocol::Oidc,
            issuer: column_text("issuer"),
            subject: column_text("subject"),
        };
    }
    LinkedAccount {
        kind: ProviderProtocol::Saml,
        issuer: column_text("idpid"),
        subject: format!("{}:{}", row.text("attribute_id"), row.text("userid")),
    }
}

fn add_registration_request(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'_>,
    account: DumpRow<'_>,
    info: DumpRow<'_>,
    request: DumpRow<'_>,
) {
    let row_ref = (&*request.location("id"), account.text("username"));
    if request.text("status") == "NEW" {
        return plan.reject(row_ref, "the applicant has not confirmed their email address, and must register again");
    }
    let find_for_account = |table| database.dump.rows(table).find(|row| row.text("account_id") == account.text("id"));
    let registration = json!({
        "account": account.text("uuid"), "user_name": account.text("username"), "given": info.text("givenname"),
        "family": info.text("familyname"), "email": info.text("email"), "affiliation": info.text("affiliation"),
        "notes": request.text("notes"), "created_ms": request.timestamp_ms("creationtime"),
        "labels": map_labels(&database.dump.index_by("iam_reg_request_labels", "request_id"), request.text("id")),
        "certificate": find_for_account("iam_x509_cert").map(map_certificate), "linked": find_for_account("iam_oidc_id").or_else(|| find_for_account("iam_saml_id")).map(map_linked_account),
    });
    match parse_typed::<ImportedRegistration>(registration) {
        Ok(registration) => {
            plan.add_record(
                row_ref,
                format!("application:{}", request.text("uuid")),
                ImportRecordKind::Application(Box::new(registration)),
            );
        }
        Err(reason) => plan.reject(row_ref, reason),
    }
}

fn add_accounts(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'_>,
    tables: &AccountTables<'_>,
    seeds: &BTreeMap<&str, Option<Secret>>,
) {
    for account in database.dump.rows("iam_account") {
        let location = account.location("id");
        let id = account.text("id");
        let row_ref = (location.as_str(), account.text("username"));
        let Some(info) = tables.user_infos.find_first(account.text("user_info_id")) else {
            plan.reject(row_ref, "iam_user_info has no row for it");
            continue;
        };
        if let Some(request) = find_pending_registration(tables, account) {
            add_registration_request(plan, database, account, info, request);
            continue;
        }
        let email = info.text("email");
        if [id, info.text("id")].iter().any(|row_id| email.starts_with(&format!("{row_id}_"))) {
            plan.report_row(
                RowVerdict::Altered,
                row_ref,
                format!("{email} was probably generated by an upgrade of INDIGO IAM: email to it is not delivered"),
            );
        }
        let extra = ImportedUser {
            created_ms: account.timestamp_ms("creationtime"),
            last_login_ms: account.timestamp_ms("last_login_time"),
            signed_ms: tables
                .aup_signatures
                .find_all(id)
                .iter()
                .map(|row| row.timestamp_ms("signature_time"))
                .max()
                .unwrap_or_default(),
            password_hash: non_empty_secret(account.text("password")),
            known_password: non_empty_secret(DEFAULT_ADMIN_PASSWORD)
                .filter(|_| account.text("uuid") == DEFAULT_ADMIN_ID),
            second_factor: seeds.contains_key(id),
            totp_seed: seeds.get(id).cloned().flatten(),
            ..ImportedUser::default()
        };
        plan.add_user(row_ref, &user_key(account), map_fields(account, info, tables), extra);
    }
}

/// Calls `add` for each row of a table, with the key of the row's account. `label` returns a label that distinguishes
/// the row from that account's other rows.
fn for_each_account_row(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'_>,
    tables: &AccountTables<'_>,
    table: &str,
    label: impl Fn(DumpRow<'_>) -> String,
    add: impl Fn(&mut ImportPlan, RowRef<'_>, &str, DumpRow<'_>),
) {
    let mut rows: Vec<_> = database.dump.rows(table).collect();
    // Sort so that one user's rows go into the same transaction, where they cannot conflict.
    rows.sort_by_key(|row| row.number("account_id"));
    for row in rows {
        match database.accounts.find_first(row.text("account_id")) {
            Some(account) if find_pending_registration(tables, account).is_some() => {}
            Some(account) => add(
                plan,
                (&row.location("id"), &format!("{}: {}", account.text("username"), label(row))),
                &user_key(account),
                row,
            ),
            None => plan.reject((&row.location("id"), &label(row)), "its account is not in the dump"),
        }
    }
}

fn add_identities(plan: &mut ImportPlan, database: &IndigoDatabase<'_>, tables: &AccountTables<'_>) {
    let column_reader = |name: &'static str| move |row: DumpRow<'_>| row.text(name).to_owned();
    for_each_account_row(
        plan,
        database,
        tables,
        "iam_x509_cert",
        column_reader("subject_dn"),
        |plan, row_ref, user, row| {
            plan.add_certificate(row_ref, user, map_certificate(row));
        },
    );
    for_each_account_row(plan, database, tables, "iam_ssh_key", column_reader("label"), |plan, row_ref, user, row| {
        let key = SshKey {
            value: row.text("val").trim().to_owned(),
            label: row.text("label").to_owned(),
            primary: row.is_true("is_primary"),
        };
        plan.add_ssh_key(row_ref, user, key);
    });
    for_each_account_row(plan, database, tables, "iam_oidc_id", column_reader("issuer"), |plan, row_ref, user, row| {
        plan.add_linked_account(row_ref, user, map_linked_account(row));
    });
    for_each_account_row(plan, database, tables, "iam_saml_id", column_reader("idpid"), |plan, row_ref, user, row| {
        plan.add_linked_account(row_ref, user, map_linked_account(row));
    });
}

fn add_memberships_and_roles(plan: &mut ImportPlan, database: &IndigoDatabase<'_>, tables: &AccountTables<'_>) {
    let find_group = |row: DumpRow<'_>| database.groups.find_first(row.text("group_id"));
    let group_name = |row: DumpRow<'_>| find_group(row).map_or("", |group| group.text("name")).to_owned();
    let row_group_key = |row: DumpRow<'_>| find_group(row).map_or_else(|| "group:".to_owned(), group_key);
    for_each_account_row(plan, database, tables, "iam_account_group", group_name, |plan, row_ref, user, row| {
        plan.add_membership(row_ref, user, &row_group_key(row));
        if row.timestamp_ms("end_time") != 0 {
            plan.report_row(
                RowVerdict::Altered,
                row_ref,
                format!("without its end time {}, which INDIGO IAM never enforced", row.text("end_time")),
            );
        }
    });
    for_each_account_row(plan, database, tables, "iam_group_request", group_name, |plan, row_ref, user, row| {
        if row.text("status") == "PENDING" {
            let kind = ImportRecordKind::GroupRequest {
                user: user.to_owned(),
                group: row_group_key(row),
                notes: row.text("notes").to_owned(),
            };
            plan.add_record(row_ref, format!("group-request:{}", row.text("uuid")), kind);
        }
    });
    let authorities = database.dump.index_by("iam_authority", "id");
    let authority_name = |row: DumpRow<'_>| {
        authorities.find_first(row.text("authority_id")).map_or("", |authority| authority.text("auth")).to_owned()
    };
    for_each_account_row(
        plan,
        database,
        tables,
        "iam_account_authority",
        authority_name,
        |plan, row_ref, user, row| match authority_name(row).as_str() {
            "ROLE_USER" | "ROLE_PRE_AUTHENTICATED" => {}
            "ROLE_ADMIN" => plan.add_administrator(row_ref, user),
            "ROLE_READER" => plan.add_reader(row_ref, user),
            other => match other.strip_prefix("ROLE_GM:") {
                Some(group) => plan.add_manager(row_ref, user, &format!("group:{group}")),
                None => plan.reject(row_ref, "Woad has no such role: assign one of its roles with woadctl role grant"),
            },
        },
    );
}

pub(super) fn add_to_plan(
    plan: &mut ImportPlan,
    database: &IndigoDatabase<'_>,
    seeds: &BTreeMap<&str, Option<Secret>>,
) {
    let index_by_account = |table| database.dump.index_by(table, "account_id");
    let tables = AccountTables {
        user_infos: database.dump.index_by("iam_user_info", "id"),
        addresses: database.dump.index_by("iam_address", "id"),
        attributes: index_by_account("iam_account_attrs"),
        labels: index_by_account("iam_account_labels"),
        aup_signatures: index_by_account("iam_aup_signature"),
        registration_requests: index_by_account("iam_reg_request"),
    };
    add_accounts(plan, database, &tables, seeds);
    add_identities(plan, database, &tables);
    add_memberships_and_roles(plan, database, &tables);
    for table in ["iam_reg_request", "iam_group_request"] {
        let decided = database.dump.rows(table).filter(|row| ["APPROVED", "REJECTED"].contains(&row.text("status")));
        plan.skip_rows(table, decided.count(), "these requests have already been decided");
    }
    plan.skip_rows(
        "iam_totp_mfa",
        database.dump.count_rows("iam_totp_mfa").saturating_sub(seeds.len()),
        "these authenticator apps were never confirmed",
    );
}
