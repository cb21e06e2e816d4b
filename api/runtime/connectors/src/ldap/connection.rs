//! A connection to one LDAP server.

use std::time::Duration;

use ldap3::controls::{Control, ControlType, PagedResults};
use ldap3::{Ldap, LdapConnAsync, LdapConnSettings, LdapError, LdapResult, Scope, SearchResult, StdStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use url::Url;
use woad_identity::text::to_single_line;
use woad_identity_sources::source_setting;
use woad_outgoing::{FetchError, TlsOverrides};

use super::entry::{LdapEntry, malformed_response};
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// The ports allowed for directories on the public internet: those of LDAP and of Active Directory's global catalogue.
const STANDARD_PORTS: [u16; 4] = [389, 636, 3268, 3269];
/// The timeout of one operation. A page of a large search is the slowest.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of ranges in which the values of one attribute are read. Active Directory returns 1,500 values
/// per range.
const MAX_RANGES: usize = 2000;

/// A bound, encrypted LDAP connection.
pub(crate) struct LdapConnection {
    ldap: Ldap,
    /// The server's URL as it appears in the settings.
    pub(crate) server: String,
    _driver: JoinSet<()>,
}

impl From<LdapError> for ConnectorError {
    fn from(error: LdapError) -> Self {
        match error {
            LdapError::FilterParsing => Self::BadResponse("an LDAP filter cannot be parsed (RFC 4515)".to_owned()),
            LdapError::LdapResult { result } => result_error("STARTTLS", &result),
            LdapError::Io { source } => FetchError::from(source).into(),
            _ => FetchError::from(std::io::Error::other("the connection was lost")).into(),
        }
    }
}

fn result_error(step: &str, result: &LdapResult) -> ConnectorError {
    let meaning = match result.rc {
        3 => "time limit exceeded",
        4 => "size limit exceeded: allow the bind_dn account to read all entries with paged searches",
        10 => "a referral, which is not followed: check base",
        32 => "no such entry: check base and group_base",
        49 => "wrong bind_dn or bind_password",
        50 => "insufficient access rights",
        51 | 52 => "busy or unavailable",
        _ => "rejected",
    };
    ConnectorError::BadResponse(
        format!("{step} failed with result {} ({meaning}) {}", result.rc, to_single_line(&result.text, 120))
            .trim_end()
            .to_owned(),
    )
}

async fn with_timeout<T>(operation: impl Future<Output = Result<T, LdapError>>) -> Result<T, ConnectorError> {
    Ok(timeout(OPERATION_TIMEOUT, operation).await.map_err(|_| ConnectorError::Timeout)??)
}

impl LdapConnection {
    /// Connects without binding. An `ldap` URL must support STARTTLS: nothing is ever sent in clear text.
    async fn connect_unbound(connector: &SourceConnector, server: &str) -> Result<Self, ConnectorError> {
        let outgoing = connector.outgoing()?;
        let url = Url::parse(server).map_err(|_| FetchError::InvalidUrl)?;
        let port = url.port().unwrap_or(if url.scheme() == "ldaps" { 636 } else { 389 });
        let stream = outgoing.connect(url.host_str().unwrap_or_default(), port, &STANDARD_PORTS).await?;
        let stream = stream.set_nodelay(true).and_then(|()| stream.into_std()).map_err(FetchError::from)?;
        let tls = outgoing
            .tls_config(TlsOverrides {
                certificates: connector.source().text(source_setting::CERTIFICATE),
                identity: "",
            })
            .await?;
        let settings =
            LdapConnSettings::new().set_starttls(true).set_config(tls).set_std_stream(StdStream::Tcp(stream));
        let (connection, ldap) = with_timeout(LdapConnAsync::from_url_with_settings(settings, &url)).await?;
        let mut driver = JoinSet::new();
        // The users of the connection see the error that ended it.
        driver.spawn(async { drop(connection.drive().await) });
        Ok(Self { ldap, server: server.to_owned(), _driver: driver })
    }

    /// Connects and binds with the bind DN.
    pub(crate) async fn open(connector: &SourceConnector, server: &str) -> Result<Self, ConnectorError> {
        let mut connection = Self::connect_unbound(connector, server).await?;
        let source = connector.source();
        let dn = source.text(source_setting::BIND_DN);
        let password = if dn.is_empty() { "" } else { source.secret(source_setting::BIND_PASSWORD) };
        let result = with_timeout(connection.ldap.simple_bind(dn, password)).await?;
        if result.rc == 0 { Ok(connection) } else { Err(result_error("the bind", &result)) }
    }

    /// Returns whether this is the entry's password, by binding on a separate connection to the same server.
    pub(super) async fn verify_password(
        &self,
        connector: &SourceConnector,
        dn: &str,
        password: &str,
    ) -> Result<bool, ConnectorError> {
        if dn.is_empty() || password.is_empty() {
            return Ok(false);
        }
        let result =
            with_timeout(Self::connect_unbound(connector, &self.server).await?.ldap.simple_bind(dn, password)).await?;
        match result.rc {
            0 => Ok(true),
            // Servers also return these codes for locked and disabled accounts.
            19 | 48 | 49 | 53 => {
                if ["data 532", "data 773"].iter().any(|code| result.text.contains(code)) {
                    tracing::info!(manager = %connector.source().id, "a password has expired and must be changed in the directory");
                }
                Ok(false)
            }
            _ => Err(result_error("a user's bind", &result)),
        }
    }

    /// Returns whether the server still responds on this connection.
    pub(super) async fn is_alive(&mut self) -> bool {
        with_timeout(self.ldap.search("", Scope::Base, "(objectClass=*)", ["1.1"])).await.is_ok()
    }

    /// Returns the expiry of the server's certificate in ms, or zero if it is unknown.
    pub(crate) async fn certificate_expiry_ms(&mut self) -> u64 {
        let der = with_timeout(self.ldap.get_peer_certificate()).await.ok().flatten().unwrap_or_default();
        let not_after = x509_parser::parse_x509_certificate(&der).map(|(_, it)| it.validity().not_after.timestamp());
        not_after.ok().and_then(|not_after| u64::try_from(not_after).ok()).unwrap_or_default().saturating_mul(1000)
    }

    /// Runs a search and, if it succeeds, returns its entries and response controls.
    async fn search(
        &mut self,
        base: &str,
        scope: Scope,
        filter: &str,
        attributes: &[String],
    ) -> Result<(Vec<LdapEntry>, Vec<Control>), ConnectorError> {
        let SearchResult(entries, result) = with_timeout(self.ldap.search(base, scope, filter, attributes)).await?;
        if result.rc != 0 {
            return Err(result_error("a search", &result));
        }
        Ok((
            entries
                .into_iter()
                .map(|entry| LdapEntry::parse(entry.0).ok_or_else(malformed_response))
                .collect::<Result<_, _>>()?,
            result.ctrls,
        ))
    }

    /// Fetches the remaining values of attributes that the server returned only in part.
    async fn fetch_remaining_ranges(&mut self, entry: &mut LdapEntry) -> Result<(), ConnectorError> {
        for _ in 0..MAX_RANGES {
            let Some((name, next)) = entry.pending_ranges.pop() else { return Ok(()) };
            let attributes = [format!("{name};range={next}-*")];
            let (parts, _) = self.search(&entry.dn, Scope::Base, "(objectClass=*)", &attributes).await?;
            let part = parts.into_iter().next().filter(|part| part.has_attribute(&name));
            entry.extend(part.ok_or_else(|| {
                ConnectorError::BadResponse(format!("the values of {name} from index {next} onwards are missing"))
            })?);
        }
        Err(ConnectorError::BadResponse("an attribute has too many ranges of values".to_owned()))
    }
}

/// A paged subtree search (RFC 2696).
pub(crate) struct PagedSearch<'a> {
    base_dn: &'a str,
    filter: &'a str,
    attributes: &'a [String],
    page_size: i32,
    /// The paging cookie; `None` after the last page has been read.
    cookie: Option<Vec<u8>>,
}

impl<'a> PagedSearch<'a> {
    pub(crate) fn new(connector: &SourceConnector, base: &'a str, filter: &'a str, attributes: &'a [String]) -> Self {
        let size = i32::try_from(connector.source().number(source_setting::PAGE_SIZE)).unwrap_or(i32::MAX);
        Self { base_dn: base, filter, attributes, page_size: size, cookie: Some(Vec::new()) }
    }

    /// Returns the next page, or `None` once the last page has completed successfully.
    pub(crate) async fn next_page(
        &mut self,
        connection: &mut LdapConnection,
    ) -> Result<Option<Vec<LdapEntry>>, ConnectorError> {
        let Some(cookie) = self.cookie.take() else { return Ok(None) };
        connection.ldap.with_controls(PagedResults { size: self.page_size, cookie });
        let (mut entries, controls) =
            connection.search(self.base_dn, Scope::Subtree, self.filter, self.attributes).await?;
        let paging = controls.iter().find(|control| matches!(control.0, Some(ControlType::PagedResults)));
        self.cookie =
            paging.map(|control| control.1.parse::<PagedResults>().cookie).filter(|cookie| !cookie.is_empty());
        for entry in &mut entries {
            connection.fetch_remaining_ranges(entry).await?;
        }
        Ok(Some(entries))
    }

    /// Reads pages until there are `min_entries` entries or none remain. Also returns whether more pages remain.
    pub(crate) async fn collect_at_least(
        mut self,
        connection: &mut LdapConnection,
        min_entries: usize,
    ) -> Result<(Vec<LdapEntry>, bool), ConnectorError> {
        let mut entries = Vec::new();
        while entries.len() < min_entries {
            let Some(page) = self.next_page(connection).await? else { break };
            entries.extend(page);
        }
        Ok((entries, self.cookie.is_some()))
    }
}
