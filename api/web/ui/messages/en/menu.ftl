# Navigation and layout for signed-in users.
menu = Menu
menu-skip = To the page
menu-of-all = Organisation
menu-home = Home
menu-account = Your account
menu-own-groups = Your groups
menu-own-applications = Your applications
menu-overview = Overview
menu-requests = Requests
menu-users = People
menu-groups = Groups
menu-applications = Applications
menu-access = Access rules
menu-history = History
menu-settings = Settings
menu-search = Find people, groups and applications
menu-search-submit = Search

outcome-undo = Undo

question-back = Back

kept-title = You have been signed out
kept-text = Nothing was saved yet. What you typed is still here.
kept-login = Sign in, in a new tab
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
