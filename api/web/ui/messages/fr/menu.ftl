# Navigation and layout for signed-in users.
menu = Menu
menu-skip = Aller au contenu
menu-of-all = Organisation
menu-home = Accueil
menu-account = Votre compte
menu-own-groups = Vos groupes
menu-own-applications = Vos applications
menu-overview = Vue d’ensemble
menu-requests = Demandes
menu-users = Personnes
menu-groups = Groupes
menu-applications = Applications
menu-access = Règles d’accès
menu-history = Historique
menu-settings = Réglages
menu-search = Chercher une personne, un groupe ou une application
menu-search-submit = Chercher

outcome-undo = Annuler

question-back = Retour

kept-title = Votre session est terminée
kept-text = Rien n’a encore été enregistré. Votre saisie est toujours là.
kept-login = Se connecter dans un nouvel onglet
kept-on = Revenir au formulaire

paging-places = { $first }–{ $last } sur { $total }
paging-pages = Pages de cette liste
paging-before = Précédent
paging-next = Suivant
paging-rows = { $count } lignes
paging-csv = Télécharger en CSV

# Thousands separator.
number-separator = { "\u202F" }

field-more = Autres réglages
field-clash = Entre-temps, quelqu’un d’autre a écrit « { $theirs } » ici. Enregistrez de nouveau pour le remplacer.
