//! Imports refresh tokens, remembered consents and pairwise subjects. The first two identify their user only by user
//! name, which may belong to a different user by now.

use std::collections::BTreeMap;

use woad_admin_api::import::{ImportRecordKind, ImportedGrant, MAX_REFRESH_TOKENS};

use super::super::dump::{DumpRow, RowIndex};
use super::super::{ImportPlan, RowVerdict};
use super::{IndigoDatabase, sha256_base64, user_key};

/// The request parameters that matter for a refresh token. The last three specify audiences.
pub(super) const PARAMETERS: [&str; 4] = ["grant_type", "aud", "audience", "resource"];
const TOKEN_EXCHANGE_GRANT: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
/// Tolerance in ms for comparing times, which are stored to the second.
const ROUNDING_MS: u64 = 2_000;

/// Accounts by lowercase user name, because the database compares names case-insensitively.
type AccountsByName<'a> = BTreeMap<String, DumpRow<'a>>;

/// The tables that link a token to its user and request, indexed by the ID of its authentication holder.
struct AuthenticationHolders<'a> {
    rows: RowIndex<'a>,
    users: RowIndex<'a>,
    scopes: RowIndex<'a>,
    parameters: RowIndex<'a>,
    extensions: RowIndex<'a>,
}

/// Returns the account with this user name, if it already existed at `at_ms`. Zero means that the time is unknown.
fn find_account<'a>(keys: &AccountsByName<'a>, name: &str, at_ms: u64) -> Result<DumpRow<'a>, &'static str> {
    let account = *keys.get(&name.to_lowercase()).ok_or("no user has this user name any more")?;
    let is_older = at_ms != 0 && at_ms + ROUNDING_MS < account.timestamp_ms("creationtime");
    if is_older { Err("it is older than the account that now has this user name") } else { Ok(account) }
}

impl<'a> AuthenticationHolders<'a> {
    fn user_name(&self, token: DumpRow<'_>) -> Option<&'a str> {
        Some(
            self.users
                .find_first(self.rows.find_first(token.text("auth_holder_id"))?.text("user_auth_id"))?
                .text("name"),
        )
    }

    fn build_grant(
        &self,
        database: &IndigoDatabase<'_>,
        keys: &AccountsByName<'_>,
        token: DumpRow<'_>,
    ) -> Result<ImportedGrant, &'static str> {
        let text = token.text("token_value");
        let holder = token.text("auth_holder_id");
        if !(text.starts_with("eyJ") && text.ends_with('.')) {
            return Err("it is not an unsigned JWT, as the refresh tokens of the supported versions are");
        }
        let client = database.clients.find_first(token.text("client_id")).ok_or("its client is not in the dump")?;
        let name = self.user_name(token).ok_or("it has no user: its client must request a new token")?;
        let values_of = |source: &RowIndex<'a>, column, keys: &[&str]| {
            source
                .find_all(holder)
                .iter()
                .filter(|row| keys.contains(&row.text(column)))
                .map(|row| row.text("val"))
                .collect::<Vec<_>>()
        };
        let expires_ms = token.timestamp_ms("expiration");
        let lifetime_ms = client.number("refresh_token_validity_seconds").unwrap_or_default().saturating_mul(1000);
        let by_expiry = (expires_ms != 0 && lifetime_ms != 0).then(|| expires_ms.saturating_sub(lifetime_ms).max(1));
        // Prefer the recorded sign-in time, because the client's token lifetime may have changed since.
        let auth_time =
            values_of(&self.extensions, "extension", &["AUTH_TIMESTAMP"]).first().and_then(|ms| ms.parse().ok());
        let issued_ms = auth_time.or(by_expiry).unwrap_or_default();
        let account = find_account(keys, name, issued_ms)?;
        let mut audience = values_of(&self.extensions, "extension", &["aud"]);
        if audience.is_empty() {
            audience = values_of(&self.parameters, "param", PARAMETERS.get(1..).unwrap_or_default());
        }
        Ok(ImportedGrant {
            user: user_key(account),
            client: client.text("client_id").to_owned(),
            scope: self.scopes.column_values(holder, "scope").join(" "),
            expires_ms,
            digest: sha256_base64(text),
            audience: audience
                .first()
                .into_iter()
                .flat_map(|source| source.split_whitespace())
                .map(str::to_owned)
                .collect(),
            issued_ms: if issued_ms == 0 { account.timestamp_ms("creationtime") } else { issued_ms },
            exchanged: values_of(&self.parameters, "param", &["grant_type"]).contains(&TOKEN_EXCHANGE_GRANT),
        })
    }
}

fn add_refresh_tokens(plan: &mut ImportPlan, database: &IndigoDatabase<'_>, keys: &AccountsByName<'_>) {
    let index_by_holder = |table| database.dump.index_by(table, "owner_id");
    let holders = AuthenticationHolders {
        rows: database.dump.index_by("authentication_holder", "id"),
        users: database.dump.index_by("saved_user_auth", "id"),
        scopes: index_by_holder("authentication_holder_scope"),
        parameters: index_by_holder("authentication_holder_request_parameter"),
        extensions: index_by_holder("authentication_holder_extension"),
    };
    let (expired, mut unexpired): (Vec<_>, Vec<_>) = database
        .dump
        .rows("refresh_token")
        .partition(|row| (1..=database.now_ms).contains(&row.timestamp_ms("expiration")));
    plan.skip_rows("refresh_token", expired.len(), "these have expired");
    unexpired.sort_by_key(|row| std::cmp::Reverse(row.number("id")));
    let mut counts = BTreeMap::<String, usize>::new();
    let mut without_expiry = 0;
    for row in unexpired {
        let client = database.clients.find_first(row.text("client_id")).map_or("", |client| client.text("client_id"));
        let location = row.location("id");
        let label = format!("{}: {client}", holders.user_name(row).unwrap_or("unknown user"));
        let mut is_within = |name: String, limit: usize| {
            let count = counts.entry(name).or_default();
            *count += 1;
            *count <= limit
        };
        match holders.build_grant(database, keys, row) {
            Ok(grant)
                if grant.exchanged
                    || (is_within(format!("{} {client}", grant.user), MAX_REFRESH_TOKENS.0)
                        && is_within(grant.user.clone(), MAX_REFRESH_TOKENS.1)) =>
            {
                without_expiry += usize::from(grant.expires_ms == 0);
                plan.add_record(
                    (&location, &label),
                    format!("refresh-token:{}", grant.digest),
                    ImportRecordKind::RefreshToken(grant),
                );
            }
            Ok(_) => plan.reject(
                (&location, &label),
                format!(
                    "only a user's newest {} refresh tokens per client, and {} in total, are kept",
                    MAX_REFRESH_TOKENS.0, MAX_REFRESH_TOKENS.1
                ),
            ),
            Err(reason) => plan.reject((&location, &label), reason),
        }
    }
    if without_expiry != 0 {
        plan.report_row(
            RowVerdict::Altered,
            ("refresh_token", &format!("{without_expiry} without an expiry")),
            "they expire in 400 days",
        );
    }
}

fn add_consents(plan: &mut ImportPlan, database: &IndigoDatabase<'_>, keys: &AccountsByName<'_>) {
    let scopes = database.dump.index_by("approved_site_scope", "owner_id");
    let (expired, unexpired): (Vec<_>, Vec<_>) = database
        .dump
        .rows("approved_site")
        .partition(|row| (1..=database.now_ms).contains(&row.timestamp_ms("timeout_date")));
    plan.skip_rows("approved_site", expired.len(), "these have expired");
    for row in unexpired {
        let location = row.location("id");
        let label = format!("{}: {}", row.text("user_id"), row.text("client_id"));
        match find_account(keys, row.text("user_id"), row.timestamp_ms("creation_date")) {
            Ok(account) => {
                let user = user_key(account);
                let client = row.text("client_id").to_owned();
                let scope = scopes.column_values(row.text("id"), "scope").join(" ");
                let expires_ms = row.timestamp_ms("timeout_date");
                let key = format!("approval:{user}:{client}:{}", row.text("id"));
                plan.add_record(
                    (&location, &label),
                    key,
                    ImportRecordKind::Approval(ImportedGrant {
                        user,
                        client,
                        scope,
                        expires_ms,
                        ..ImportedGrant::default()
                    }),
                );
            }
            Err(reason) => plan.reject((&location, &label), reason),
        }
    }
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let keys: AccountsByName<'_> =
        database.dump.rows("iam_account").map(|row| (row.text("username").to_lowercase(), row)).collect();
    add_refresh_tokens(plan, database, &keys);
    add_consents(plan, database, &keys);
    for row in database.dump.rows("pairwise_identifier") {
        let user = format!("person:{}", row.text("sub"));
        let sector_identifier = row.text("sector_identifier");
        let sector = super::clients::sector_host(sector_identifier).unwrap_or_else(|| sector_identifier.to_lowercase());
        let key = format!("pairwise:{user}:{sector}");
        plan.add_record(
            (&row.location("id"), sector_identifier),
            key,
            ImportRecordKind::PairwiseSubject { user, sector, subject: row.text("identifier").to_owned() },
        );
    }
}
