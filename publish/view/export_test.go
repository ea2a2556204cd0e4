package view

const MaxAnswers = maxAnswers
