//! Responds to queries from other nodes.

use std::sync::{Arc, Weak};

use woad_admin::Question;
use woad_http::Services;

use crate::backup::Backups;
use crate::foreign_callers::ForeignCallers;
use crate::metrics::Metrics;
use crate::program::{Present, Program};
use crate::status::Status;
use crate::support::{self, Support};
use crate::{figures, log, rates};

/// The components that provide the responses to other nodes' queries.
pub(super) struct Answers {
    pub(super) node: u64,
    /// A weak reference, because the status owns the member, which owns this handler.
    pub(super) status: Weak<Status>,
    pub(super) services: Services,
    pub(super) metrics: Arc<Metrics>,
    pub(super) program: Option<Arc<Program>>,
    pub(super) support: Arc<Support>,
    pub(super) backups: Option<Arc<Backups>>,
    pub(super) callers: Arc<ForeignCallers>,
}

impl Answers {
    /// Responds to a query. Returns `None` if this node has nothing to report, or runs an older version that does not
    /// know the query.
    pub(super) fn answer(&self, question: &str) -> Option<String> {
        match Question::parse(question)? {
            Question::FailedRequest(reference) => Some(log::explain(reference)?.to_string()),
            Question::Figures => figures::answer(&self.metrics),
            Question::LogLevel => log::level(),
            Question::SetLogLevel(wanted) => log::set_level(wanted),
            Question::Program => Some(self.program.as_ref()?.told(self.present()?)),
            Question::RestartProgram(node) if node == self.node => {
                Some(self.program.as_ref()?.restart(self.present()?.level))
            }
            Question::RestartProgram(_) => None,
            Question::Report => self.support.report(),
            Question::ReportedMetrics(piece) => support::reported_metrics(&self.metrics, piece),
            Question::Rates => rates::answer(&self.services),
            Question::ForeignCallers => self.callers.answer(),
            Question::BackupStatus => self.backups.as_ref()?.told_status(),
            Question::BackupPlace(place) => self.backups.as_ref()?.look_at(place),
        }
    }

    fn present(&self) -> Option<Present> {
        let status = self.status.upgrade()?;
        let level = status.member()?.control().status().level;
        Some(Present { ready: status.assess().ready(), level })
    }
}
