# Navigation and layout for signed-in users.
menu = Menu
menu-skip = Skip to content
menu-home = Home
menu-account = Your account
menu-own-groups = Your groups
menu-own-applications = Your applications
menu-overview = Overview
menu-requests = Requests
menu-users = Users
menu-groups = Groups
menu-applications = Applications
menu-access = Policies
menu-history = Audit log
menu-settings = Settings
menu-search = Find users, groups and applications
menu-search-submit = Search

outcome-undo = Undo

question-back = Back

kept-title = You have been signed out
kept-text = Nothing was saved yet. What you typed is still here. Sign in first, then return to this tab.
kept-too-long = Nothing was saved, and your input was too long to keep. Please sign in and enter it again.
kept-login = Sign in (opens a new tab)
kept-on = Back to the form

paging-places = { $first }–{ $last } of { $total }
paging-pages = Pages of this list
paging-before = Back
paging-next = Next
paging-rows = { $count } rows
paging-csv = Download as CSV

# Thousands separator.
number-separator = ,

field-more = More settings
field-clash = Somebody else wrote “{ $theirs }” here meanwhile. Save again to replace it.
menu-administration = Administration
menu-profile = Profile
menu-security = Security
menu-tokens = Tokens
menu-certificates = Certificates
menu-aup = Acceptable use policy
menu-identity-sources = Identity sources
menu-voms = VOMS
menu-webhooks = Webhooks
menu-reports = Reports
menu-cluster = Cluster
menu-heading-account = Account
menu-heading-directory = Directory
menu-heading-access = Access
menu-heading-operations = Operations
menu-pending = pending
outcome-dismiss = Dismiss
menu-failing = failing
