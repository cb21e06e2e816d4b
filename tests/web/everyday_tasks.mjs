// The everyday tasks of a new realm, done without woadctl, IDs or the manual. Each task checks its effect and prints its
// clicks, counted from the page shown after sign-in and without typing. The pages on the way are added to the gallery.

import { done } from './conversation.mjs';
import { attempt, closed, deleteScreenshots } from './page_checks.mjs';
import * as applications from './tasks/applications.mjs';
import * as authentication from './tasks/authentication.mjs';
import * as joining from './tasks/joining.mjs';
import * as operations from './tasks/operations.mjs';
import * as setup from './tasks/setup.mjs';

/** Later tasks use what earlier ones created. Those that change how a user signs in come last. */
const TASKS = [
  setup.becomeAdministrator,
  setup.addUsersAndGroups,
  joining.registerAndApprove,
  joining.joinGroupAndApproveOnPhone,
  joining.inviteTwenty,
  joining.inviteByLink,
  joining.connectDirectory,
  applications.addApplication,
  applications.seeApplicationsAndTokens,
  applications.openToOneGroup,
  applications.assignApplicationRole,
  applications.writeScopePolicy,
  applications.writeCedarPolicy,
  operations.explainFailedSignIn,
  operations.grantAdministratorRole,
  operations.addWebhook,
  operations.readAuditLog,
  operations.readReports,
  authentication.signPolicy,
  authentication.resetPassword,
  setup.enableNotifications,
  authentication.changeEmailAddress,
  authentication.addAndUsePasskey,
  authentication.addAndUseApp,
  authentication.requireFactorOfGroup,
  authentication.requireFactorOfAdministrators,
];

deleteScreenshots();
for (const task of TASKS) await attempt(task.name, task);

// A wrong password and denied access have the status 403, and nothing runs at the application's address.
done({ screenshots: await closed((text) => /status of 403|https:\/\/portal\.example\//.test(text)) });
